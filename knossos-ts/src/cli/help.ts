import { formats } from '../formats/catalogue.ts';
import { dataTypeNames } from '../data-types/catalogue.ts';
import { consistencyModels } from '../consistency/models.ts';
import { invariantNames } from '../invariants/catalogue.ts';

const formatLines = Object.entries(formats).map(([name, { title }]) => `    ${name.padEnd(18)}${title}`);

export const help: string = `knossos-ts: checks whether a history of concurrent operations is linearizable, and explains violations.

  knossos-ts check FILE [--model MODEL]  check a history: a file, a folder with history.edn, or - for standard input
  knossos-ts check FILE --models all     show which consistency models or isolation levels it satisfies
  knossos-ts convert FILE --to FORMAT    convert it to another format, on standard output

  -m, --model MODEL      the data type (default: detected from the operations):
                         ${dataTypeNames.slice(0, 6).join(', ')},
                         ${dataTypeNames.slice(6).join(', ')}
                         or an invariant that allows stale reads: ${invariantNames.join(', ')}
                         For Elle's transactions, use list-append, or key-value for rw-register.
      --models MODELS    all, or comma-separated consistency models (causal-memory to regular: registers and lists):
                         ${consistencyModels.slice(0, 5).join(', ')},
                         ${consistencyModels.slice(5).join(', ')}, eventual
                         or isolation levels (for transactions): read-uncommitted, read-committed, read-atomic,
                         snapshot-isolation, serializable, strict-serializable. Except for read-atomic, the
                         prefix strong-session- adds process order to a level, and strong- adds real-time order
                         (strong-serializable is strict-serializable). Elle's names, such as PL-2.99, work too.
                         all leaves out regular, eventual and the isolation levels.
  -f, --format FORMAT    the format of the file (default: detected from its first lines):
${formatLines.join('\n')}
      --init VALUE       the initial value of the object, as JSON: 0, -5, '"a"' (default null)
      --for TIME         time limit, including reading: 30, 250ms, 1h30m (default: 60s for the check, none for reading)
      --memory MB        memory limit of the search in megabytes (default 1024)
      --workers N        number of threads (default: one per CPU)
      --ties RULE        events with equal timestamps are concurrent (default) or ordered as listed in the file
      --witness          show a legal order if there is one
  -o, --output OUTPUT    text or json
      --no-independent   EDN and JSON: values are not [key value] pairs (default: detected)
      --nil-reads-match-anything
                         EDN and JSON: a read of nil matches any value, as in Knossos' test data
      --allow-negative-balances
                         bank: accounts may be overdrawn
      --final-reads      sets, counters, queues and eventual: the reads after the last update are final, not stale
      --ignore-fields NAMES
                         a comma-separated list of fields that are irrelevant to the verdict

Exit codes: 0 valid, 1 violated, 2 undecided or nothing was tested, 254 bad arguments or a
malformed history, 255 internal error. With --models: 0 all models hold, 1 at least one is broken.

  knossos-ts check history.edn
  knossos-ts check history.edn --model cas-register --init 0
  knossos-ts check history.edn --models sequential,causal
  knossos-ts check transactions.edn --models all
  knossos-ts check transactions.edn --models snapshot-isolation
  knossos-ts check - --model append-string --format porcupine-kv < c10-bad.txt
`;
