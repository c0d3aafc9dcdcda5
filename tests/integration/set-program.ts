/** A node program with a set on one node, which `save` writes to the file `state` before each reply. */
export const setNode = (save: string): string => `#!/usr/bin/env python3
import json, os, sys
def write(path):
    with open(path, 'w') as file:
        file.write(' '.join(map(str, elements)))
elements = [int(word) for word in open('state').read().split()] if os.path.exists('state') else []
for message in map(json.loads, sys.stdin):
    body = message['body']
    reply = {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}
    if body['type'] == 'add':
        elements.append(body['element'])
        ${save}
    if body['type'] == 'read':
        reply['value'] = elements
    print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': reply}), flush=True)
`;
