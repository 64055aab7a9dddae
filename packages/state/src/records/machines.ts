/** What production records about a machine. The machine itself, with its key, is an identity record. */
import { idSchema, integer, list, Nanos, text, tuple } from "@touchmark/core";
import { acct, choice, isAmong, keyParties, keyspace, type Manifest, machines } from "@touchmark/engine";

const machineId = idSchema("mach");

/** The number of a machine's unfinished jobs. Absent if zero, as key rotation, transfer and retirement require. */
export const openJobCounts = keyspace(
  "openJobCounts",
  771,
  machineId,
  integer(1, Number.MAX_SAFE_INTEGER),
  {
    who: "The machine's owner, and the recipient of an offer",
    includes(member, { key }) {
      const machine = member.state.get(machines, key);
      return isAmong(member, [machine?.owner, machine?.offer]);
    },
  },
  "blinded",
);

/** Maps the registering participant, model and serial number to one machine, permanently. */
export const machineSerials = keyspace(
  "machineSerials",
  26,
  tuple({ registrant: acct, model: text(1, 64), serial: text(1, 64) }),
  idSchema("mach"),
  "members",
  "blinded",
);

/** The state keeps this many reports per machine. The events have them all. */
export const MACHINE_CONDITIONS_MAX = 16;
const CONDITION_CODE_BYTES_MAX = 64;
const CONDITION_TEXT_BYTES_MAX = 256;

export const conditionFields = {
  level: choice(["normal", "warning", "fault"]),
  /** The machine's own identifier of the condition, such as an alarm number. */
  code: text(0, CONDITION_CODE_BYTES_MAX),
  text: text(0, CONDITION_TEXT_BYTES_MAX),
  observedAt: Nanos.schema,
} as const;
const machineCondition = tuple(conditionFields);

/** I-15: the latest reports, in the order received. The owner is in the key, so a buyer gets no earlier ones. */
export const machineConditions = keyspace(
  "machineConditions",
  520,
  tuple({ machine: machineId, owner: acct }),
  list(machineCondition, 1, MACHINE_CONDITIONS_MAX),
  keyParties("The owner", ({ owner }) => [owner]),
  "blinded",
);

export const machinesManifest = {
  name: "machines",
  keyspaces: [openJobCounts, machineSerials, machineConditions],
  commands: {
    machine: "Manage factory machines and instruments",
  },
  refusals: {
    MACHINE_BUSY: [105, "Machine has open jobs", "Close or abort the machine's jobs first."],
  },
  staffAreas: {
    goods: { reads: ["openJobCounts"] },
    workshop: { reads: ["machineConditions"], events: ["machine"] },
  },
} as const satisfies Manifest;
