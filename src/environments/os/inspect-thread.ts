/** Connects to the inspector of another thread, which can run code in the middle of that thread's current task. */
import type { Session } from 'node:inspector';

type Send = (method: string, params?: object) => Promise<unknown>;

/** The inspector connects only to the main thread, which relays messages to other threads. */
export async function inspectThread(session: Session, threadId: number): Promise<Send> {
  session.connectToMainThread();
  if (threadId === 0)
    return (method, params) => new Promise((resolve) => session.post(method, params, (_, result) => resolve(result)));
  const sessionId = await new Promise<string>((resolve) => {
    session.on('NodeWorker.attachedToWorker', ({ params }) => {
      if (params.workerInfo.title.startsWith(`[worker ${threadId}]`)) resolve(params.sessionId);
    });
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  });
  return (method, params) =>
    new Promise((resolve) => {
      session.once('NodeWorker.receivedMessageFromWorker', ({ params: { message } }) =>
        resolve((JSON.parse(message) as { readonly result?: unknown }).result),
      );
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify({ id: 1, method, params }) });
    });
}
