/** The `opc-ua` input: subscribes to variables of an OPC UA server. */
import type { ConfigureInput, InputContext, StepDefaults } from "../../machine-data/input.ts";
import { ownIdentity } from "./identity.ts";
import { Recorder } from "./recorder.ts";
import { withSession } from "./session.ts";
import { readSettings, type Settings } from "./settings.ts";
import { subscribe } from "./subscription.ts";
import { nodeIdOf } from "./variables.ts";

/** The states of `MachineryItemState` in OPC UA for Machinery (OPC 40001-1). */
const MACHINERY_STEPS: StepDefaults = {
  state: ["state"],
  running: ["Executing"],
  completed: ["NotExecuting"],
  interrupted: ["OutOfService", "NotAvailable"],
  parameters: ["program"],
};

async function run(settings: Settings, context: InputContext): Promise<void> {
  const { variables, samplingIntervalMs } = settings;
  const { log } = context;
  const identity = settings.identity ?? (await ownIdentity(context.directory, log));
  await withSession(settings, identity, async (session, lost) => {
    const namespaces = await session.readNamespaceArray();
    const targets = variables.map((it) => ({ ...it, nodeId: nodeIdOf(it.address, namespaces) }));
    const recorder = new Recorder(session, context);
    const signal = AbortSignal.any([context.signal, lost]);
    try {
      for await (const values of subscribe(session, targets, { samplingIntervalMs, signal, log })) {
        await recorder.record(targets, values);
      }
    } catch (error) {
      if (!context.signal.aborted) throw error;
    }
  });
}

export const configureOpcUa: ConfigureInput = (section) => {
  const settings = readSettings(section);
  return {
    source: settings.url,
    isFinite: false,
    steps: settings.variables.some((it) => it.isJobOrderList) ? undefined : MACHINERY_STEPS,
    run: (context) => run(settings, context),
  };
};
