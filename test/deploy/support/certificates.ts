import { mkdtempSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { runOutside } from "./downloads.ts";
import type { Shell } from "./shell.ts";

/** Long enough that no node warns of the expiry. */
const VALID_DAYS = 90;
const NEW_CERTIFICATE = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc";

/** A private certificate authority. No program trusts it by default. */
export class CertificateAuthority {
  readonly certificateFile: string;
  private readonly directory: string;

  private constructor(directory: string) {
    this.directory = directory;
    this.certificateFile = join(directory, "ca.pem");
  }

  static async create(directory: string): Promise<CertificateAuthority> {
    const command = `${NEW_CERTIFICATE} -days ${VALID_DAYS} -subj /CN=authority -keyout ca.key -out ca.pem`;
    await runOutside("openssl", command.split(" "), directory);
    return new CertificateAuthority(directory);
  }

  /** Writes fullchain.pem and privkey.pem for the host names, as the user of `owner`. */
  async issue(names: readonly string[], owner: Shell, target = ".", days = VALID_DAYS): Promise<void> {
    const directory = mkdtempSync(join(this.directory, "certificate-"));
    const command = [
      `${NEW_CERTIFICATE} -days ${days} -subj /CN=server`,
      "-CA ../ca.pem -CAkey ../ca.key -keyout privkey.pem -out fullchain.pem",
      `-addext basicConstraints=CA:FALSE -addext subjectAltName=${names.map((it) => `DNS:${it}`)}`,
    ];
    await runOutside("openssl", command.join(" ").split(" "), directory);

    for (const file of ["fullchain.pem", "privkey.pem"]) {
      await owner.write(join(target, file), readFileSync(join(directory, file), "utf8"), "600");
    }
  }
}
