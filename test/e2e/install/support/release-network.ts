/** A network of four validators that is operated only with release archives, as the guides describe. */
import { join } from "node:path";
import { must } from "@touchmark/core";
import { PREVIOUS_DIRECTORY } from "@touchmark/core/internal/launcher";
import { metricsUrl, nodeHome } from "@touchmark/devnet";
import { FIRST_VERSION_WITH_DIGEST, LEDGER_VERSION } from "@touchmark/state";
import { expect, vi } from "vitest";
import { buildPreviousRelease } from "../../../../scripts/release/previous.ts";
import { type Release, readReleases } from "../../../../scripts/release/releases.ts";
import { scratchDirectory, TestDevnet } from "../../../support/devnet.ts";
import { claimPorts } from "../../../support/ports.ts";
import { programsIn, WAIT } from "../../faults/support/upgrade-devnet.ts";
import { acceptingTerms, type CommandLine, json } from "./commands.ts";
import { run, unpackArchive, withOwnBuild } from "./installation.ts";
import { RULES_DIGEST } from "./released-chain.ts";

export const VALIDATORS = 4;
/** More than two thirds of the validators. */
export const QUORUM = 3;

/** The proposal must open before this delay ends. The votes may take longer. */
const ACTIVATION_DELAY = "20s";
/** Each attempt starts a program, which takes CPU time from the nodes. */
export const WAIT_FOR_COMMAND = { ...WAIT, interval: 1_000 };

interface Archive extends Pick<Release, "ledgerVersion" | "rulesDigest"> {
  /** Where the archive is unpacked. */
  readonly directory: string;
}

type NodeProcess = ReturnType<ReturnType<typeof programsIn>["startNode"]>;

function newestRelease(ledgerVersion: number): Release {
  const release = readReleases().findLast((it) => it.ledgerVersion === ledgerVersion);
  return must(release, `a release of ledger version ${ledgerVersion}`);
}

/** Builds the programs of a recorded release and of its previous one, in the layout of its archive. */
async function recordedArchive(ledgerVersion: number): Promise<Archive> {
  const release = newestRelease(ledgerVersion);
  const directory = join(scratchDirectory(), "release");
  await buildPreviousRelease(release, directory);

  if (ledgerVersion > 1) {
    await buildPreviousRelease(newestRelease(ledgerVersion - 1), join(directory, PREVIOUS_DIRECTORY));
  }
  return { ...release, directory };
}

/** One archive for each ledger version, oldest first. The last one is built from the working tree. */
export async function buildArchives(): Promise<readonly Archive[]> {
  const archives: Archive[] = [];
  for (let version = 1; version < LEDGER_VERSION; version++) archives.push(await recordedArchive(version));

  const directory = await withOwnBuild(unpackArchive);
  return [...archives, { directory, ledgerVersion: LEDGER_VERSION, rulesDigest: RULES_DIGEST }];
}

export class ReleaseNetwork {
  readonly devnet: TestDevnet;
  /** Every node process so far, including those that have stopped. */
  readonly processes: NodeProcess[] = [];
  private readonly validators: NodeProcess[] = [];
  private archive: Archive;

  private constructor(devnet: TestDevnet, archive: Archive) {
    this.devnet = devnet;
    this.archive = archive;
  }

  /** Creates the chain with the participants of a devnet, and starts its validators. */
  static async found(archive: Archive): Promise<ReleaseNetwork> {
    const home = join(scratchDirectory(), "net");
    const flags = ["--home", home, "--port-base", `${await claimPorts()}`, "--validators", `${VALIDATORS}`];
    await run(join(archive.directory, "bin/touchmark"), ["devnet", ...flags, "--no-servers", "--exit"]);

    const network = new ReleaseNetwork(new TestDevnet(home), archive);
    for (let index = 0; index < VALIDATORS; index++) network.startValidator(index);
    for (let index = 0; index < VALIDATORS; index++) await network.waitForProbe(index, "/consensus");
    return network;
  }

  /** The command line of the installed release. */
  readonly touchmark: CommandLine = (line) => {
    const commandLine = programsIn(this.archive.directory).commandLine(this.devnet);
    return acceptingTerms(commandLine)(line);
  };

  /** Runs `touchmark node` of the installed release. Returns its standard output and standard error. */
  async nodeCommand(...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = await run(join(this.archive.directory, "bin/touchmark"), ["node", ...args]);
    return stdout + stderr;
  }

  homeOf(index: number): string {
    return nodeHome(this.devnet.actors.devnet, index);
  }

  /** Starts a node with the installed release. */
  startNode(home: string): NodeProcess {
    const node = programsIn(this.archive.directory).startNode(home);
    this.processes.push(node);
    return node;
  }

  private startValidator(index: number): void {
    this.validators[index] = this.startNode(this.homeOf(index));
  }

  async stopValidator(index: number): Promise<void> {
    await this.waitForProbe(index, "/safe-to-stop");
    await must(this.validators[index], `validator ${index}`).stop();
  }

  async waitForProbe(index: number, path: string): Promise<void> {
    const url = new URL(path, metricsUrl(this.devnet.actors.devnet, index));
    await vi.waitFor(async () => {
      const response = await fetch(url);
      expect(response.status, `${url}: ${await response.text()}`).toBe(200);
    }, WAIT);
  }

  /** The first operator has voted by proposing. Adds the votes of the next operators, up to `votes` in total. */
  async approve(proposal: string, votes: number): Promise<void> {
    for (let index = 1; index < votes; index++) {
      await this.touchmark(`governance proposal vote ${proposal} yes --as operator-${index}`);
    }
  }

  /** Installs the archive on one validator at a time, and activates its ledger version. */
  async upgradeTo(archive: Archive): Promise<void> {
    this.archive = archive;
    for (let index = 0; index < VALIDATORS; index++) {
      await this.stopValidator(index);
      this.startValidator(index);
      await this.waitForProbe(index, "/consensus");
    }

    const { ledgerVersion } = archive;
    const validators = Array.from({ length: VALIDATORS }, () => ({ supported: ledgerVersion }));
    await this.expectVersions({ active: ledgerVersion - 1, validators });

    await this.voteFor(archive);
    await this.expectVersions({ active: ledgerVersion });

    // `node verify` executes from this snapshot.
    for (const [index, node] of this.validators.entries()) {
      await expect.poll(node.log, WAIT).toContain("exported the activation snapshot");
      await this.waitForProbe(index, "/ready");
    }
  }

  private async voteFor({ ledgerVersion, rulesDigest }: Archive): Promise<void> {
    const activation = `activate-version ${ledgerVersion} --in ${ACTIVATION_DELAY} --waive-delay`;
    const { proposal } = await json(
      this.touchmark,
      `governance proposal create ${activation} --as operator-0`,
    );

    // The command takes the digest from the validators' reports, so voters compare it with the release's notes.
    if (ledgerVersion >= FIRST_VERSION_WITH_DIGEST) {
      const shown = await this.touchmark(`governance proposal show ${proposal} --as operator-1`);
      expect(shown).toContain(must(rulesDigest, "the release's digest"));
    }

    // A waiver needs every validator.
    await this.approve(proposal, VALIDATORS);
  }

  private async expectVersions(versions: object): Promise<void> {
    const status = () => json(this.touchmark, "chain status --as operator-0");
    await expect.poll(status, WAIT_FOR_COMMAND).toMatchObject({ versions });
  }
}
