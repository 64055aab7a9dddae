import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildGenesis, genesisDomains } from "@touchmark/client";
import { writeKeyFile } from "@touchmark/client/native";
import type { Input, ReplicaConfig } from "@touchmark/consensus";
import { Nanos, secretKeyFromSeed } from "@touchmark/core";
import { nativeSigner } from "@touchmark/core/native";
import type { ReplicaFactory } from "@touchmark/node";
import { expect, test, vi } from "vitest";
import { claimPorts } from "../../../../test/support/ports.ts";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import { runNode } from "../../src/program/program.ts";
import { run } from "./run.ts";

const keyOf = (seed: number) => secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed));
const [registrar, validator, fund] = [nativeSigner(keyOf(1)), nativeSigner(keyOf(2)), nativeSigner(keyOf(3))];

/** Creates the home of a chain's only validator. */
async function createHome(): Promise<string> {
  const directory = temporaryDirectory();
  const [home, genesisFile, keyFile] = [
    join(directory, "home"),
    join(directory, "genesis.json"),
    join(directory, "key.json"),
  ];
  const genesis = buildGenesis({
    name: "fork",
    domains: genesisDomains("all"),
    time: Nanos.of(1_790_000_000_000_000_000n),
    participants: [
      { signer: registrar, name: "Registrar", roles: ["registrar"] },
      { signer: fund, name: "Fund", roles: [] },
    ],
    validators: [{ signer: validator, participant: registrar }],
    currencies: [],
    fund,
  });
  writeFileSync(genesisFile, JSON.stringify(genesis.json));
  await writeKeyFile(keyFile, keyOf(2), undefined);
  const flags = [
    "--genesis",
    genesisFile,
    "--validator-key",
    keyFile,
    "--port-base",
    `${await claimPorts()}`,
  ];
  expect(await run("init", "--home", home, "--api-access", "public", ...flags)).toMatchObject({
    code: 0,
    err: "",
  });
  return home;
}

test("N-3 a node started with createReplica passes its inputs to that replica and performs its effects", {
  timeout: 60_000,
}, async () => {
  const configs: ReplicaConfig[] = [];
  const inputs: Input["kind"][] = [];
  const createReplica: ReplicaFactory = (config) => {
    configs.push(config);
    return {
      step: (input) => {
        inputs.push(input.kind);
        return [{ kind: "halt", diagnosis: "halted by the fork" }];
      },
    };
  };
  const output: string[] = [];
  const write = (text: string): void => void output.push(text);
  const signalHandlers: (() => void)[] = [];
  const io = {
    env: {},
    out: write,
    err: write,
    onSignal: (stop: () => void) => void signalHandlers.push(stop),
  };
  const exitCode = runNode(["start", "--home", await createHome()], io, { createReplica });
  try {
    await vi.waitFor(() => expect(output.join("")).toContain("halted by the fork"), { timeout: 50_000 });
  } finally {
    for (const stop of signalHandlers) stop();
  }
  expect(await exitCode).toBe(0);
  expect(configs.map((it) => it.genesis.validators)).toEqual([[validator.publicKey]]);
  expect(inputs).toEqual(["start"]);
});
