import { Api, trustGenesis } from "@touchmark/client";
import type { Command } from "commander";
import { withCsv } from "../common/csv.ts";
import { usageError } from "../common/errors.ts";
import { readJson } from "../common/files.ts";
import { withExample } from "../common/flags.ts";
import { isObject } from "../common/output.ts";
import type { GlobalOptions, SessionOf } from "../common/session.ts";

/** Commands that manage named networks. */
export function addNetworkCommands(program: Command, sessionOf: SessionOf): void {
  const network = program.command("network").description("Manage saved networks");

  const add = network
    .command("add <name>")
    .description("Save a network's nodes (--node) and genesis (--trust) under a name")
    .option("--unverified", "Save the network without a genesis, and so believe whatever its nodes report")
    .action(async (name: string, { unverified }: { unverified?: boolean }, command: Command) => {
      const session = sessionOf(command);
      const { node = [], trust } = command.optsWithGlobals<GlobalOptions>();
      if (node.length === 0) throw usageError("no nodes given", "Pass at least one --node URL.");
      if (trust === undefined && unverified !== true) {
        const advice = "Pass the genesis file from a validator with --trust GENESIS, or pass --unverified.";
        throw usageError("no genesis given, so the nodes' responses could not be verified", advice);
      }
      const nodes = node.map((url) => new Api({ url }).url);
      const genesis = trust === undefined ? undefined : await readJson(session.io, trust);
      const chainId = genesis === undefined ? undefined : trustGenesis(genesis).chainId;
      session.networks.put(name, { nodes, genesis: isObject(genesis) ? genesis : undefined });
      session.out.record({ name, nodes: nodes.join(" "), chainId });
    });
  withExample(add, "network add mint --node http://10.0.0.1:7702 --trust genesis.json");

  const list = withCsv(network.command("list"))
    .description("List saved networks; * marks the current one")
    .action((_: object, command: Command) => {
      const { networks, out } = sessionOf(command);
      const { inUse } = networks;
      const rows = networks.all.map(([name, { nodes, genesis }]) => ({
        inUse: name === inUse ? "*" : "",
        name,
        chainId: genesis === undefined ? "" : trustGenesis(genesis).chainId,
        nodes: nodes.join(" "),
      }));
      out.list(
        ["inUse", "name", "chainId", "nodes"],
        rows,
        "No networks yet. Save one with `touchmark network add`.",
      );
    });
  withExample(list, "network list");

  const use = network
    .command("use <name>")
    .description("Select the current network")
    .action((name: string, _: object, command: Command) => {
      const { networks, out } = sessionOf(command);
      networks.use(name);
      out.record({ inUse: name });
    });
  withExample(use, "network use mint");

  const remove = network
    .command("remove <name>")
    .description("Remove a saved network")
    .action((name: string, _: object, command: Command) => {
      const { networks, out } = sessionOf(command);
      networks.remove(name);
      out.record({ removed: name });
    });
  withExample(remove, "network remove mint");
}
