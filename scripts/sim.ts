/** `pnpm sim`: the simulator's command, with the parts that need the repository. */
import { join } from "node:path";
import { compare, exitAfter, sim } from "@touchmark/simulator/native";

const tendermint = join(import.meta.dirname, "../examples/consensus-fork/src/index.ts");
const args = process.argv.slice(2);

if (args[0] === "compare") await exitAfter(compare(args.slice(1), { tendermint }));
else await exitAfter(sim(args, "pnpm sim"));
