import { existsSync } from "node:fs";
import { join } from "node:path";
import type { LedgerSecret } from "@touchmark/state";
import {
  type FounderRequest,
  type NetworkFile,
  openLedgerSecret,
  parseFounderRequest,
  parseNetworkFile,
} from "@touchmark/tasks/internal/governance";
import type { Session } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { readObjectFile } from "../terminal/files.ts";

const RESTORE = "Restore the file from your backup.";

/** The `operator` directory of the home. It stays with the user when the node becomes a service. */
export class OperatorDirectory {
  readonly path: string;
  readonly requestFile: string;
  readonly networkFile: string;
  /** Exists only until the node's home does. The encryption keys beside it stay. */
  readonly validatorKeyFile: string;
  readonly recoveryKeyFile: string;
  readonly apiKeyFile: string;
  private readonly session: Session;

  constructor(session: Session) {
    // The keys of a devnet are in its own directory, where the new network would not find them.
    if (session.channel !== undefined || session.home !== session.root) {
      throw usageError(
        `a channel or a devnet is selected in ${session.root}`,
        "Omit --channel, and remove the devnet with `touchmark config network remove`, or use another --home.",
      );
    }

    this.session = session;
    this.path = join(session.root, "operator");
    this.requestFile = join(this.path, "request.json");
    this.networkFile = join(this.path, "network.json");
    this.validatorKeyFile = join(this.path, "validator_key.json");
    this.recoveryKeyFile = join(this.path, "recovery_key.json");
    this.apiKeyFile = join(this.path, "api.key");
  }

  readRequest(): FounderRequest {
    if (existsSync(this.requestFile)) {
      return parseFounderRequest(readObjectFile(this.requestFile, RESTORE), this.requestFile);
    }
    throw usageError(
      `there is no request in ${this.path}`,
      "Use the home in which you ran `touchmark node setup request`.",
    );
  }

  /** The file that this organisation has accepted, if any. */
  readNetwork(): NetworkFile | undefined {
    if (!existsSync(this.networkFile)) return undefined;
    return parseNetworkFile(readObjectFile(this.networkFile, RESTORE));
  }

  openSecret(network: NetworkFile): Promise<LedgerSecret | undefined> {
    return openLedgerSecret(network, () => this.session.keys.custodianKeys(this.validatorKeyFile));
  }
}
