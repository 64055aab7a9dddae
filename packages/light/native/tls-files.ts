/** Checks of a server's TLS files. */
import { createPrivateKey, X509Certificate } from "node:crypto";

/** A certificate chain and its private key, in PEM format. */
export interface TlsFiles {
  readonly cert: string;
  readonly key: string;
}

/** When the whole chain is valid, in Unix milliseconds. An intermediate certificate can expire first. */
export function validityOf(cert: string): { readonly from: number; readonly to: number } {
  const blocks = cert.match(/-----BEGIN CERTIFICATE-----[^-]*(?:-----END CERTIFICATE-----)?/g) ?? [cert];
  const chain = blocks.map((it) => new X509Certificate(it));
  return {
    from: Math.max(...chain.map((it) => Date.parse(it.validFrom))),
    to: Math.min(...chain.map((it) => Date.parse(it.validTo))),
  };
}

/**
 * Why a server cannot use the files, if it cannot. Only a certificate that replaces `current` must be valid now,
 * because an expired one must prevent neither a start nor the reload of other settings.
 */
export function tlsProblem(files: TlsFiles, current: TlsFiles = files): string | undefined {
  try {
    const { from, to } = validityOf(files.cert);
    // OpenSSL itself accepts a wrong key if it is of another algorithm.
    if (!new X509Certificate(files.cert).checkPrivateKey(createPrivateKey(files.key))) {
      return "the key does not match the certificate";
    }
    process.getBuiltinModule("node:tls").createSecureContext(files);
    if (files.cert === current.cert) return undefined;
    if (to <= Date.now()) return `the certificate expired at ${new Date(to).toISOString()}`;
    return from > Date.now()
      ? `the certificate is not valid until ${new Date(from).toISOString()}`
      : undefined;
  } catch (error) {
    return `the certificate or its key is incomplete or malformed (${error instanceof Error ? error.message : error})`;
  }
}
