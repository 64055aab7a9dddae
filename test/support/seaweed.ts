/** Runs SeaweedFS as an S3 server that checks signatures. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { AwsClient } from "aws4fetch";

const CREDENTIALS = { accessKeyId: "test", secretAccessKey: "test-secret", region: "us-east-1" } as const;
const SERVICES = ["master", "volume", "filer", "s3"];

export interface S3Server {
  readonly settings: typeof CREDENTIALS & { readonly url: string };
  stop(): Promise<void>;
}

/** Uses eight ports from `portBase`. The program is `weed`, or the one named in WEED. */
export async function startSeaweed(portBase: number): Promise<S3Server> {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-s3-"));
  const config = join(directory, "s3.json");
  const credentials = [{ accessKey: CREDENTIALS.accessKeyId, secretKey: CREDENTIALS.secretAccessKey }];
  writeFileSync(config, JSON.stringify({ identities: [{ name: "test", credentials, actions: ["Admin"] }] }));
  const ports = SERVICES.flatMap((name, i) => [
    `-${name}.port=${portBase + i}`,
    `-${name}.port.grpc=${portBase + SERVICES.length + i}`,
  ]);
  const flags = [
    ...["-ip=127.0.0.1", "-ip.bind=127.0.0.1", `-dir=${directory}`, "-s3", `-s3.config=${config}`],
    ...["-s3.port.iceberg=0", "-master.volumeSizeLimitMB=64", "-volume.max=32", "-volume.minFreeSpace=0"],
    "-master.raftHashicorp",
    "-master.telemetry=false",
  ];
  const child = spawn(process.env["WEED"] ?? "weed", ["server", ...flags, ...ports], { cwd: directory });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (chunk) => {
      output += chunk;
    });
  await once(child, "spawn").catch((cause: unknown) => {
    throw new Error("SeaweedFS is not installed. Put `weed` on the PATH, or name it in WEED.", { cause });
  });
  const exited = once(child, "close");
  const url = `http://127.0.0.1:${portBase + SERVICES.indexOf("s3")}/files`;
  const client = new AwsClient({ ...CREDENTIALS, service: "s3", retries: 0 });
  for (const [path, body] of [
    ["", null],
    ["/ready", "1"],
  ] as const) {
    while (
      (await client.fetch(`${url}${path}`, { method: "PUT", body }).catch(() => undefined))?.ok !== true
    ) {
      if (child.exitCode !== null) throw new Error(`SeaweedFS exited:\n${output}`);
      await setTimeout(100);
    }
  }
  return {
    settings: { url, ...CREDENTIALS },
    async stop() {
      child.kill("SIGKILL");
      await exited;
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
