import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Witnesses, witnesses as witnessesSchema } from "@touchmark/client/light";
import { fromJson, isRejection, toJson } from "@touchmark/core";
import { didYouMean, usageError } from "../terminal/errors.ts";
import { readObjectFile, writeJson } from "../terminal/files.ts";
import { checkName } from "../terminal/flags.ts";
import { isObject, type JsonObject, objectOf } from "../terminal/output.ts";

/** A saved network: its node URLs and the genesis used to verify their responses. */
export interface Network {
  readonly nodes: readonly string[];
  readonly genesis: JsonObject | undefined;
  /** N-157: the nodes that confirm the validators when the trust is new or has expired. */
  readonly witnesses?: Witnesses | undefined;
  /** The directory with this network's keys, if it has its own, as a devnet does. */
  readonly home?: string | undefined;
}

/** Named networks, stored in `networks.json` in the home directory. */
export class Networks {
  private readonly path: string;

  constructor(home: string) {
    this.path = join(home, "networks.json");
  }

  /** The named network, or the current one if no name is given. */
  find(name: string | undefined): Network | undefined {
    const chosen = name ?? this.inUse;
    return chosen === undefined ? undefined : this.get(chosen);
  }

  get inUse(): string | undefined {
    const { inUse } = this.read();
    return typeof inUse === "string" ? inUse : undefined;
  }

  get all(): readonly (readonly [string, Network])[] {
    return Object.keys(this.saved).map((name) => [name, this.get(name)]);
  }

  get(name: string): Network {
    const { saved } = this;
    const found = Object.hasOwn(saved, name) ? saved[name] : undefined;
    if (isObject(found)) {
      const { nodes, genesis, home } = found;
      const urls = Array.isArray(nodes) ? nodes.filter((it) => typeof it === "string") : [];
      const witnesses =
        found["witnesses"] === undefined ? undefined : fromJson(witnessesSchema, found["witnesses"]);
      if (isRejection(witnesses)) {
        throw usageError(`the witnesses in ${this.path} are invalid`, "Add the network again.");
      }
      return {
        witnesses,
        nodes: urls,
        genesis: isObject(genesis) ? genesis : undefined,
        home: typeof home === "string" ? home : undefined,
      };
    }
    const hint = didYouMean(name, Object.keys(saved));
    throw usageError(`unknown network ${name}${hint}`, "See `touchmark config network list`.");
  }

  put(name: string, { nodes, genesis, witnesses, home }: Network): void {
    checkName("network name", name);
    const network = {
      nodes,
      ...(genesis === undefined ? {} : { genesis }),
      ...(witnesses === undefined ? {} : { witnesses: toJson(witnessesSchema, witnesses) }),
      ...(home === undefined ? {} : { home }),
    };
    writeJson(this.path, { inUse: name, ...this.read(), networks: { ...this.saved, [name]: network } });
  }

  use(name: string): void {
    this.get(name);
    writeJson(this.path, { ...this.read(), inUse: name });
  }

  remove(name: string): void {
    this.get(name);
    const { inUse } = this;
    const remaining = Object.entries(this.saved).filter(([it]) => it !== name);
    const keepsCurrent = inUse !== undefined && inUse !== name;
    writeJson(this.path, { ...(keepsCurrent ? { inUse } : {}), networks: Object.fromEntries(remaining) });
  }

  private get saved(): JsonObject {
    return objectOf(this.read()["networks"]);
  }

  private read(): JsonObject {
    return existsSync(this.path) ? readObjectFile(this.path, "Repair or delete the file.") : {};
  }
}
