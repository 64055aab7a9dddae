import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type HttpOptions, HttpServer } from "@touchmark/integrations";
import { expect, onTestFinished, test, vi } from "vitest";
import { issueCertificate } from "../../packages/node/test/config/certificate.ts";
import { statusOf } from "../../packages/services/test/api/http/raw-http.ts";
import { claimPorts } from "../support/ports.ts";

test("N-1005 the integration server adopts a renewed certificate, and keeps it if the next one is invalid", async () => {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const { cert, key, ca } = issueCertificate(directory);
  const port = (await claimPorts(2)) + 1;
  const settings = {
    host: "127.0.0.1",
    port,
    privateHost: "127.0.0.1",
    privatePort: port + 1,
    privateUrl: `https://127.0.0.1:${port + 1}`,
    trustedProxies: [],
    tls: { certificateFile: cert, keyFile: key },
  };
  const log = { info: vi.fn(), warn: vi.fn() };
  const server = new HttpServer({ settings, log } as unknown as HttpOptions);
  onTestFinished(() => server.close());
  await server.listen();
  issueCertificate(directory);
  server.reloadCertificate();
  writeFileSync(cert, "");
  server.reloadCertificate();
  expect(log.warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining("keeps its previous certificate"));
  for (const it of [port, port + 1])
    expect(await statusOf(`https://127.0.0.1:${it}/`, { ca: readFileSync(ca) })).toBe(404);
});
