import { appendFileSync, existsSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { systemTimer } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import {
  ACCESS_MODES,
  type Access,
  Actors,
  admitFollower,
  CURRENCY,
  connectToDevnet,
  DEMOS,
  type Demo,
  type DemoOutput,
  type Devnet,
  DevnetChannel,
  DevnetServers,
  DevnetService,
  devnetStatus,
  existingDevnet,
  findDevnet,
  giveMoney,
  NodeProcesses,
  nodeApi,
  openDevnet,
  openFollower,
  protocolOf,
  requireDemoDomains,
  requireFreePorts,
  runManufacturingDemo,
  type ServiceName,
  setProtocol,
  setUp,
  webUrl,
  withOperatorApis,
} from "@touchmark/devnet";
import { type Command, Option } from "commander";
import { ThreadFormatter } from "../domains/units/thread-formatter.ts";
import { DEVNET_DOMAINS_FLAG, parseDomains } from "../node/domains-flag.ts";
import { runNodeBinary } from "../node/node.ts";
import { ignoreHangUp } from "../session/hang-up.ts";
import { withInvocation } from "../session/invocation.ts";
import { type GlobalOptions, Session, type SessionOf } from "../session/session.ts";
import { toCliError, usageError } from "../terminal/errors.ts";
import { parseInteger, withExample } from "../terminal/flags.ts";
import { Output } from "../terminal/output.ts";
import { demoReportPath, printWelcome, saveNetwork } from "./welcome.ts";

const VALIDATORS_MAX = 31;
const PORT_BASE_MIN = 1_024;
const PORT_BASE_MAX = 65_000;
const DEFAULT_GIFT = "1000";
const STOPPED = "The network has stopped.";
const DEMO_NAMES = Object.keys(DEMOS).join(", ");
const STATUS_INTERVAL_MS = 1_000;

interface DevnetOptions {
  readonly validators?: string;
  readonly portBase?: string;
  readonly access?: Access;
  readonly domains?: readonly string[];
  readonly demo?: true | readonly string[];
  readonly exit?: boolean;
  readonly servers?: boolean;
  readonly protocol?: string;
}

/** Runs a local network. */
export function addDevnetCommand(
  program: Command,
  sessionOf: SessionOf,
  setExit: (code: number) => void,
): void {
  const devnet = program
    .command("devnet")
    .description("Run a local test network until interrupted")
    .option("--validators <count>", "Number of validators (default: 4)")
    .option("--port-base <port>", "First port of the range that the nodes use (default: 7700)")
    .addOption(
      new Option("--access <mode>", "With public, anyone reads private records (default: members)").choices(
        ACCESS_MODES,
      ),
    )
    .option(...DEVNET_DOMAINS_FLAG)
    .option("--demo [names...]", `Run the manufacturing demo, or those named: ${DEMO_NAMES}`)
    .option("--protocol <file>", "Run a consensus fork: a file that exports rules or createReplica")
    .option("--no-servers", "Do not start the servers of the registrar, the issuer and the demo's maker")
    .option("--exit", "Stop after startup and any demo")
    .action(async (options: DevnetOptions, command: Command) => {
      const session = sessionOf(command);
      await runDevnet(session, devnetDirectory(session, command), options);
    });
  withExample(devnet, "devnet", "devnet --demo", "devnet --home ./net --validators 7 --port-base 9700");
  const follow = devnet
    .command("follow")
    .description("Run a follower of the devnet until interrupted. Pass --port-base to choose its ports")
    .action(async (_: object, command: Command) => {
      const session = sessionOf(command);
      const { portBase } = command.optsWithGlobals<DevnetOptions>();
      const running = existingDevnet(devnetDirectory(session, command));
      const home = openFollower(session.io, running, parsePortBase(portBase));
      await admitFollower(new Actors(running, session.io.interrupted));
      setExit(await runNodeBinary(session.io, ["start", "--unsafe-storage", "--home", home]));
    });
  withExample(follow, "devnet follow");
  addFund(devnet, sessionOf);
}

/** A newcomer's source of test money. */
function addFund(parent: Command, sessionOf: SessionOf): void {
  const fund = parent
    .command("fund")
    .description("Give a participant test money from the devnet's bank")
    .argument("<participant>", "Name or id of the recipient")
    .argument("[amount]", `Amount in ${CURRENCY}`, DEFAULT_GIFT)
    .action(async (name: string, text: string, _: object, command: Command) => {
      const session = sessionOf(command);
      const devnet = existingDevnet(session.keys.isDevnet ? session.home : devnetDirectory(session, command));
      const options = { ...command.optsWithGlobals<GlobalOptions>(), home: devnet.directory, as: "bank" };
      await withInvocation(new Session(session.io, options), {}, async (cli) => {
        const to = await cli.participant(name);
        const { amount } = await cli.money(text, CURRENCY);
        await giveMoney(new Actors(devnet, session.io.interrupted), [to], amount);
        cli.done({
          message: `Gave ${name} ${await cli.client.money(amount, CURRENCY)}.`,
          fields: { participant: idToText("acct", to) },
          next: [`pay balance ${shortId("acct", to)}`],
        });
      });
    });
  withExample(fund, "devnet fund dana", "devnet fund cy 250");
}

/** The home itself if the user chose one. The default home may hold real keys, so the devnet gets a subdirectory. */
function devnetDirectory({ io, root }: Session, command: Command): string {
  const chosen = command.optsWithGlobals<GlobalOptions>().home ?? io.env["TOUCHMARK_HOME"];
  return chosen === undefined ? join(root, "devnet") : root;
}

function parsePortBase(text: string | undefined): number | undefined {
  return text === undefined ? undefined : parseInteger("--port-base", text, PORT_BASE_MIN, PORT_BASE_MAX);
}

function checkDemoNames(demo: DevnetOptions["demo"]): void {
  const unknown = demo === true ? undefined : demo?.find((name) => !Object.hasOwn(DEMOS, name));
  if (unknown !== undefined) {
    throw usageError(`unknown demo ${unknown}`, `Use --demo alone, or with some of: ${DEMO_NAMES}.`);
  }
}

function servicesOf({ demo, exit, servers }: DevnetOptions): readonly ServiceName[] {
  if (servers !== true || exit === true) return ["service"];
  const services = [
    "service",
    "registrar",
    "registrarPrivate",
    "issuer",
    "issuerPrivate",
    "smtp",
    "mailViewer",
    "testBank",
  ] as const;
  return demo === undefined ? services : [...services, "maker", "makerPrivate"];
}

async function runDevnet(session: Session, directory: string, options: DevnetOptions): Promise<void> {
  const { io, out } = session;
  const { validators, portBase, access, demo, protocol } = options;
  if (process.platform === "win32") throw usageError("a devnet cannot run on Windows", "Run it in WSL 2.");
  checkDemoNames(demo);
  if (protocol !== undefined && !existsSync(protocol)) {
    throw usageError(
      `no such file: ${protocol}`,
      "Pass --protocol a file that exports rules or createReplica.",
    );
  }

  const plan = {
    directory,
    access,
    domains: parseDomains(options.domains),
    validators:
      validators === undefined ? undefined : parseInteger("--validators", validators, 1, VALIDATORS_MAX),
    portBase: parsePortBase(portBase),
    isDemo: demo !== undefined,
  };
  const existing = findDevnet(plan);
  if (existing !== undefined && (await devnetStatus(io, existing)) !== "stopped") {
    return await useRunningDevnet(session, existing, options);
  }

  if (existing !== undefined && protocol !== undefined && protocolOf(existing) === undefined) {
    throw usageError(
      `the devnet in ${directory} uses the standard protocol`,
      "Create a separate devnet for the fork with --home DIRECTORY.",
    );
  }

  await requireFreePorts(existing ?? plan, servicesOf(options));
  out.note(`Starting a local network in ${directory}`);
  const devnet = existing ?? (await openDevnet(io, plan));
  await startDevnet(session, devnet, options);
}

/** Runs the demos on a devnet that another process started, and leaves it running. */
async function useRunningDevnet(
  { io, out }: Session,
  devnet: Devnet,
  { demo, protocol }: DevnetOptions,
): Promise<void> {
  const url = `${webUrl(devnet, 0)}/`;
  if (demo === undefined || protocol !== undefined) {
    throw usageError(
      `the devnet in ${devnet.directory} is already running at ${url}`,
      "Stop it first, or create a separate devnet with --home DIRECTORY --port-base PORT.",
    );
  }

  out.note(`Using the running network in ${devnet.directory}`);
  let status = await devnetStatus(io, devnet);
  if (status === "starting") out.note("  Wait until its setup and its demo have finished");
  while (status === "starting") {
    await systemTimer.sleep(STATUS_INTERVAL_MS, io.interrupted);
    status = await devnetStatus(io, devnet);
  }

  try {
    if (status === "stopped") {
      throw usageError("the devnet has stopped", "Run this command again to start it.");
    }
    await runDemos(out, connectToDevnet(io, devnet), demo);
  } catch (error) {
    if (!io.interrupted.aborted) throw error;
  }
  out.note("", `The network is still running: ${url}`);
}

/** Returns the unit that the demo made. Unless `exit` is set, an expected failure of the demo is only printed. */
async function runDemosAtStart(
  out: Output,
  context: Omit<Demo, "apis" | "out">,
  { demo, exit }: DevnetOptions,
  signal: AbortSignal,
): Promise<Id<"unit"> | undefined> {
  try {
    return await runDemos(out, context, demo);
  } catch (error) {
    // Users may have changed what the demo needs, and their network must still start.
    const failure = exit === true || signal.aborted ? undefined : toCliError(error);
    if (failure === undefined) throw error;
    out.note(
      "",
      `The demo stopped: ${failure.message}.`,
      `To start again from an empty ledger, delete ${context.actors.devnet.directory}.`,
    );
    return undefined;
  }
}

async function startDevnet(session: Session, devnet: Devnet, options: DevnetOptions): Promise<void> {
  const { io, out } = session;
  const { demo, exit, protocol, servers: hasServers } = options;

  if (protocol !== undefined) setProtocol(io, devnet, resolve(protocol));
  const fork = protocolOf(devnet);
  if (fork !== undefined) out.note(`  Use the consensus protocol in ${fork}`);
  out.note(`  Start ${devnet.validators} ${devnet.validators === 1 ? "validator" : "validators"}`);
  ignoreHangUp(session);

  const nodes = new NodeProcesses(io, devnet);
  const actors = new Actors(devnet, AbortSignal.any([io.interrupted, nodes.failed]));
  const channel = new DevnetChannel(io, actors);
  const failed = AbortSignal.any([nodes.failed, channel.failed]);
  const signal = AbortSignal.any([io.interrupted, failed]);
  const servers = new DevnetServers(actors);
  const service = new DevnetService(actors, channel, servers);
  const stop = () => {
    // The service closes first, because it can start the servers and the channel.
    service.close();
    return Promise.all([servers.stop(), channel.stop()]).finally(() => nodes.stop());
  };

  try {
    await service.listen();
    await nodes.waitUntilHealthy(signal);
    out.note("  Give the participants money, machines and seals");
    const selection = saveNetwork(session, devnet);
    if (!signal.aborted) await setUp(actors);
    if (!signal.aborted && channel.exists) await channel.start();

    const unit = await runDemosAtStart(out, { actors, channel, servers }, options, signal);

    const startsServers = hasServers === true && exit !== true && !signal.aborted;
    if (startsServers) await servers.start();
    const maker = startsServers && demo !== undefined ? await servers.startMaker() : undefined;
    service.isReady = exit !== true;
    printWelcome(session, devnet, { selection, unit, maker, hasServers: startsServers });

    if (exit !== true) await watch(session, nodes, signal);
    failed.throwIfAborted();
  } catch (error) {
    // Report the original error, not a secondary one from shutdown.
    await stop().catch(() => undefined);
    // A node's exit or Ctrl-C cancels the step in progress. The next start resumes the setup.
    failed.throwIfAborted();
    if (io.interrupted.aborted) return out.note("", STOPPED);
    throw error;
  }

  await stop();
  out.note("", STOPPED);
}

function demoOutput(out: Output): DemoOutput {
  return {
    note: (...lines) => out.note(...lines),
    list: (columns, rows, emptyMessage) => out.list(columns, rows, emptyMessage),
    thread: async (client, unit) => out.note(...(await new ThreadFormatter(client).lines(unit))),
  };
}

/** Returns the unit that the manufacturing demo made, if it ran. Only demos that the user names print their reports. */
async function runDemos(
  out: Output,
  context: Omit<Demo, "apis" | "out">,
  demo: DevnetOptions["demo"],
): Promise<Id<"unit"> | undefined> {
  const { devnet, signal } = context.actors;
  if (demo === undefined || signal.aborted) return undefined;
  const anonymous = devnet.keys.map((_, index) => nodeApi(devnet, index));
  return await withOperatorApis(devnet, anonymous, async (apis) => {
    if (demo !== true) {
      await requireDemoDomains(context.actors, demo);
      for (const name of demo) {
        if (!signal.aborted) await DEMOS[name]?.({ ...context, apis, out: demoOutput(out) });
      }
      return undefined;
    }

    const path = demoReportPath(devnet);
    writeFileSync(path, "");
    const report = new Output({ out: (text) => appendFileSync(path, text) }, false);
    const runner = { ...context, apis, out: demoOutput(report) };

    out.note("  Send payments through every node, and compare the results");
    await DEMOS["payments"]?.(runner);
    return signal.aborted ? undefined : await runManufacturingDemo(runner, (step) => out.note(`  ${step}`));
  });
}

/** Shows a status line until interrupted. */
async function watch({ io, out, isJson }: Session, nodes: NodeProcesses, signal: AbortSignal): Promise<void> {
  out.note("", "The network is running. Press Ctrl-C to stop it, and run the same command to resume it.");
  let previous = "";
  while (!signal.aborted) {
    const all = await nodes.statuses();
    const heights = all.map((it) => it?.finalHeight ?? "-");
    const peers = all.map((it) => it?.peers ?? "-");
    const line = `Final heights: ${heights.join(" ")} · Peers: ${peers.join(" ")}`;
    if (isJson && line !== previous) out.record({ finalHeights: heights, peers });
    // On a terminal, overwrite the line in place.
    if (!isJson && io.isTerminal) io.out(`\r\u001b[K${line}`);
    previous = line;
    await systemTimer.sleep(STATUS_INTERVAL_MS, signal);
  }
  if (!isJson && io.isTerminal) io.out("\n");
}
