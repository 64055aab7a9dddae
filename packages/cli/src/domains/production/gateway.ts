/** Runs the machine gateway, and manages its buffer. */

import { ClientError } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import { formatSize, timeToText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import type { BufferStatus, GatewayConfig, GatewayResult } from "@touchmark/gateway";
import { jobs } from "@touchmark/state";
import { resolve } from "@touchmark/tasks";
import type { Command } from "commander";
import { command, commands } from "../../session/command.ts";
import { ignoreHangUp } from "../../session/hang-up.ts";
import { type Invocation, withInvocation } from "../../session/invocation.ts";
import { runService } from "../../session/launcher.ts";
import type { Session } from "../../session/session.ts";
import { CliError, EXIT, usageError } from "../../terminal/errors.ts";
import { readText } from "../../terminal/files.ts";

const MALFORMED_SHOWN_MAX = 10;
const DATA_SHOWN_MAX = 60;

interface GatewayFlags {
  readonly config: string;
  readonly as?: string;
  readonly check?: true;
  readonly untilDone?: true;
  readonly job?: string;
  readonly refused?: true;
}

/** The package is loaded only here, so that other commands start quickly. */
function loadPackage() {
  return import("@touchmark/gateway");
}

async function readBufferSettings(session: Session, { config }: GatewayFlags) {
  return (await loadPackage()).readBufferConfig(config, await readText(session.io, config));
}

function logOf({ out }: Session, source: string) {
  const print = (level: string, message: string) =>
    out.log({ level, source, message }, `${level}  ${source}: ${message}`);
  return { info: (it: string) => print("info", it), warn: (it: string) => print("warn", it) };
}

async function unlockMeterKeys(cli: Invocation, { inputs }: GatewayConfig) {
  const keys = new Map<string, AsyncSigner>();
  for (const { unit, key } of inputs.flatMap((it) => it.meters)) {
    keys.set(idToText("unit", unit), await cli.signer(key));
  }
  return keys;
}

/** Returns the result of `--check`. A gateway can start without a node, so the check can too. */
async function checkKey({ client }: Invocation): Promise<string> {
  try {
    const { requireMachine } = await loadPackage();
    await requireMachine(client);
    return "The configuration is valid, and the key belongs to a machine.";
  } catch (error) {
    const isOffline =
      error instanceof ClientError && ["NODE_UNREACHABLE", "NODE_TIMEOUT"].includes(error.code);
    if (!isOffline) throw error;
    return "The configuration is valid. No node is reachable, so it was not checked that the key belongs to a machine.";
  }
}

async function run(cli: Invocation, flags: GatewayFlags): Promise<void> {
  const { session, client } = cli;
  ignoreHangUp(session);
  const { readGatewayConfig, readBufferStatus, runGateway } = await loadPackage();
  const config = await readGatewayConfig(flags.config, await readText(session.io, flags.config));

  // Keys are unlocked at the start, because nobody is there to type a passphrase later.
  const key = await client.signer();
  const meterKeys = await unlockMeterKeys(cli, config);

  if (flags.check) {
    const inputs = config.inputs.map(({ name, input }) => `${name}: ${input.source}`);
    return cli.done({
      message: await checkKey(cli),
      fields: { inputs, buffer: config.buffer.directory },
    });
  }

  const { apis, trusted, crypto, timeoutMs } = client.options;
  await runService(session, [client], async (signal) => {
    const result = await runGateway({
      config,
      client: { apis, trusted, crypto, timeoutMs, key },
      meterKeys,
      logOf: (source) => logOf(session, source),
      untilDone: flags.untilDone === true,
      signal,
    });
    if (flags.untilDone) reportDone(cli, signal, result, readBufferStatus(config.buffer));
  });
}

function reportDone(
  cli: Invocation,
  signal: AbortSignal,
  { recorded, malformed, unusable }: GatewayResult,
  { refused }: BufferStatus,
): void {
  if (signal.aborted) {
    throw new CliError(
      "INTERRUPTED",
      EXIT.pending,
      "the gateway was stopped",
      "Repeat the command to continue.",
    );
  }
  if (unusable.length > 0) {
    throw usageError(
      unusable.join("; "),
      "Check the file and the observation names in the configuration, and repeat the command. `touchmark production gateway status` shows malformed input.",
    );
  }
  if (refused.length > 0) {
    throw new CliError(
      "EVENTS_REFUSED",
      EXIT.refused,
      `${refused.length === 1 ? "1 event was" : `${refused.length} events were`} refused`,
      "`touchmark production gateway status` shows why. Then run `touchmark production gateway retry` or `touchmark production gateway discard`.",
    );
  }
  const message = recorded > 0 ? "All events are on the ledger." : "There were no new events to record.";
  cli.done({ message, fields: { recorded, malformed } });
}

async function showStatus(session: Session, flags: GatewayFlags): Promise<void> {
  const { out, isJson } = session;
  const buffer = await readBufferSettings(session, flags);
  const { readBufferStatus } = await loadPackage();
  const { bytes, next, problems, refused, malformed, ...counts } = readBufferStatus(buffer);
  const entries = malformed.map((it) => ({ ...it, time: timeToText(it.time), data: Buffer.from(it.data) }));

  if (isJson) {
    const encoded = entries.map(({ data, ...entry }) => ({ ...entry, base64: data.toString("base64") }));
    return out.record({
      ...counts,
      bytes,
      bytesMax: buffer.bytesMax,
      next,
      problems,
      refused,
      malformed: encoded,
    });
  }

  out.record({
    ...counts,
    refused: refused.length,
    malformed: malformed.length,
    buffer: `${formatSize(bytes)} of ${formatSize(buffer.bytesMax)}`,
    next: next && `event ${next.event}, ${next.description}`,
    problems: problems.length > 0 ? problems : undefined,
  });

  for (const { event, time, description, reason } of refused) {
    out.note("", `Refused event ${event}: ${description}, ${time}`, `  ${reason}`);
  }
  for (const { input, time, reason, data } of entries.slice(-MALFORMED_SHOWN_MAX)) {
    out.note(
      "",
      `Malformed input from ${input}, ${time}: ${reason}`,
      `  ${data.toString("utf8", 0, DATA_SHOWN_MAX)}`,
    );
  }
}

function parseEvents(texts: readonly string[]): readonly number[] {
  const invalid = texts.find((it) => !/^\d{1,15}$/.test(it));
  if (invalid === undefined) return texts.map(Number);
  throw usageError(
    `invalid event ${JSON.stringify(invalid)}`,
    "Use a number from `touchmark production gateway status`.",
  );
}

async function retry(session: Session, flags: GatewayFlags, events: readonly string[]): Promise<void> {
  const { job: name } = flags;
  const ids = parseEvents(events);
  const buffer = await readBufferSettings(session, flags);
  const job =
    name === undefined
      ? undefined
      : await withInvocation(session, flags, (it) => resolve(it.client, jobs, name));
  const retried = (await loadPackage()).retryEvents(buffer, ids, job?.id);
  session.out.record({ retried });
  if (retried > 0) session.out.note("The gateway records them as soon as it is running.");
}

async function discard(session: Session, flags: GatewayFlags, events: readonly string[]): Promise<void> {
  if ((events.length === 0) !== (flags.refused === true)) {
    throw usageError(
      "expected either event numbers or --refused",
      "See `touchmark production gateway status`.",
    );
  }
  const buffer = await readBufferSettings(session, flags);
  const discarded = (await loadPackage()).discardEvents(
    buffer,
    flags.refused ? "refused" : parseEvents(events),
  );
  session.out.record({ discarded });
}

const gatewayCommand = command("production gateway", {
  summary: "Record a machine's activity from MTConnect, OPC UA, MQTT or OctoPrint",
  details:
    "The gateway runs with the machine's key. It buffers on disk while the network is unreachable, and never records an event twice. See docs/guide/integrations/gateway.md.",
  examples: [
    "production gateway --config gateway.yaml --as mia-printer",
    "production gateway --check --as mia-printer",
  ],
  flags: [
    ["--config <file>", "The configuration file", "gateway.yaml"],
    ["--as <key>", "The machine's key, if you have several (env: TOUCHMARK_AS)"],
    ["--check", "Check the configuration and the keys, and exit"],
    ["--until-done", "Read only the log files, and exit once no event is pending"],
  ],
}).onRead(run);

const statusCommand = command("production gateway status", {
  summary: "Show a gateway's buffer, with its refused events and malformed input",
  examples: ["production gateway status --config gateway.yaml"],
}).onSession((session, _: object, self: Command) => showStatus(session, self.optsWithGlobals()));

const retryCommand = command("production gateway retry [events...]", {
  summary: "Put refused events back into a gateway's queue",
  details: "Without event numbers, it takes all refused events.",
  examples: [
    "production gateway retry --config gateway.yaml",
    "production gateway retry 12 --job job1… --as mia-printer",
  ],
  flags: [["--job <job>", "Record the steps in this job"]],
}).onSession((session, events: readonly string[], _: object, self: Command) =>
  retry(session, self.optsWithGlobals(), events),
);

const discardCommand = command("production gateway discard [events...]", {
  summary: "Delete events and their telemetry from a gateway's buffer",
  details: "A pending event whose transaction was already sent may still be recorded.",
  examples: ["production gateway discard 12 --config gateway.yaml", "production gateway discard --refused"],
  flags: [["--refused", "Delete all refused events"]],
}).onSession((session, events: readonly string[], _: object, self: Command) =>
  discard(session, self.optsWithGlobals(), events),
);

export const addGatewayCommands = commands(gatewayCommand, statusCommand, retryCommand, discardCommand);
