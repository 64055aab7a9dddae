/** Explains the checker's properties in the help and after a violation. */
import {
  PROPERTY_NAMES,
  PROTOCOLS,
  type PropertyName,
  type Protocol,
  type RunViolation,
} from "../src/index.ts";

const MEANINGS: Readonly<Record<PropertyName, string>> = {
  agreement: "correct hosts deliver the same block at each height",
  "no-double-sign": "a correct key never signs conflicting messages",
  election: "only the elected leader proposes",
  "message-validity": "hosts accept no invalid message, and reject no correct one",
  voting: "each vote follows Touchmark's PBFT rules",
  "lane-integrity": "a correct lane is one chain of batches with true timestamps",
  "ordering-linearizability": "A precedes B if all correct lanes timestamped A before any timestamped B",
  "ordering-linearizability-arrivals": "the same order holds for the real arrival times",
  "bounded-time": "times increase, and stay within the correct timestamps",
  inclusion: "a block omits no transaction that is due",
  "lane-censorship": "no validator votes for a leader that ignores its lane",
  "at-most-once": "no transaction is ordered twice, or after it expires",
  validity: "a client submitted each ordered transaction",
  "deterministic-order": "each block equals the result of Touchmark's own order formula",
  checkpoints: "a checkpoint holds exactly the state that still matters",
  evidence: "equivocation is reported, and no correct validator is accused",
  complaints: "hosts leave a view exactly when enough validators oppose it",
  progress: "after all faults end, transactions are ordered in bounded time",
  "idle-work": "an idle cluster creates few blocks, messages and stored bytes",
};

const NAME_WIDTH = Math.max(...PROPERTY_NAMES.map((it) => it.length));

export const PROPERTIES_HELP = PROPERTY_NAMES.map((it) => `  ${it.padEnd(NAME_WIDTH)}  ${MEANINGS[it]}`).join(
  "\n",
);

/** Tells the author of a fork how to exclude a violated property. Empty for other failures, such as an exception. */
export function exclusionHelp({ property }: RunViolation, source: string, protocol: Protocol): string {
  const name = PROPERTY_NAMES.find((it) => it === property);
  if (name === undefined || PROTOCOLS.has(source)) return "";
  const names = [...(protocol.excludedProperties ?? []), name].map((it) => `"${it}"`).join(", ");
  return `The property ${name} checks that ${MEANINGS[name]}.
If your fork is not meant to have this property, exclude it in ${source}:
  export const simulation = { excludedProperties: [${names}] };

`;
}
