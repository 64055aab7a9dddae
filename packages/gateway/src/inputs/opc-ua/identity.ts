/** The gateway's application certificate, by which an OPC UA server recognises it. */
import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { readFile, rename, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { crypto_utils } from "node-opcua-client";
import type { Log } from "../../machine-data/input.ts";

export interface Identity {
  readonly certificate: X509Certificate;
  readonly privateKey: KeyObject;
}

export const APPLICATION_NAME = "Touchmark gateway";
const RSA_KEY_BITS = 2048;
const VALIDITY_DAYS = 3650;
const DAY_MS = 86_400_000;

async function writeDurably(path: string, text: string): Promise<void> {
  await writeFile(`${path}.tmp`, text, { mode: 0o600, flush: true });
  await rename(`${path}.tmp`, path);
}

/** Reads the self-signed certificate in the directory, and creates it on the first run. */
export async function ownIdentity(directory: string, log: Log): Promise<Identity> {
  const certificatePath = join(directory, "certificate.pem");
  const keyPath = join(directory, "private-key.pem");
  if (!existsSync(certificatePath)) {
    const { privateKey } = await crypto_utils.generateKeyPair(RSA_KEY_BITS);
    const { cert } = await crypto_utils.createSelfSignedCertificate({
      privateKey,
      subject: `CN=${APPLICATION_NAME}`,
      applicationUri: `urn:${hostname()}:touchmark:gateway`,
      dns: [hostname()],
      // A machine's clock is often behind.
      notBefore: new Date(Date.now() - DAY_MS),
      validity: VALIDITY_DAYS,
      purpose: crypto_utils.CertificatePurpose.ForApplication,
    });

    // The certificate is written last, so that it never exists without its key.
    const { privPem } = await crypto_utils.privateKeyToPEM(privateKey);
    await writeDurably(keyPath, privPem);
    await writeDurably(certificatePath, cert);
    log.info(`created ${certificatePath}. Add it to the server's trusted certificates`);
  }
  return {
    certificate: new X509Certificate(await readFile(certificatePath)),
    privateKey: createPrivateKey(await readFile(keyPath)),
  };
}
