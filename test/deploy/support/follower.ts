/** A follower under systemd, whose host also runs PostgreSQL for its index and SeaweedFS for its files. */
import { join } from "node:path";
import { addMember, type Founder, GENESIS_FILE, type Member, nodeUrl } from "./consortium.ts";
import { seaweedPrograms } from "./downloads.ts";
import { guideBlock, guideCommand } from "./guides.ts";
import type { Host } from "./host.ts";
import type { Site } from "./site.ts";
import { addNodeSettings, installNode, NODE_HOME, overrideUnit } from "./systemd.ts";

const GUIDE = "docs/guide/followers.md";
export const FOLLOWER_HOST = "reader.example";
const SECRET = "insecure-test-password";
const HOUR_MS = 3_600_000;
const BUCKET_URL = "http://127.0.0.1:8333/files";
const S3_CURL = `curl --silent --show-error --fail --aws-sigv4 aws:amz:us-east-1:s3 --user touchmark:${SECRET} \
  -H x-amz-content-sha256:UNSIGNED-PAYLOAD`;

const SETTINGS = [
  '[metrics]\nhost = "0.0.0.0"',
  '[index]\nurl = "postgres://touchmark@127.0.0.1/touchmark"',
  `[files]\nreplicate = "always"\ns3-url = "${BUCKET_URL}/reader"\ns3-region = "us-east-1"`,
];

async function startPostgres({ root }: Host): Promise<void> {
  await root.in("/tmp").run(`
    systemctl start postgresql
    runuser -u postgres -- psql --command "CREATE USER touchmark PASSWORD '${SECRET}'"
    runuser -u postgres -- createdb --owner touchmark --encoding UTF8 --template template0 touchmark`);
}

async function startSeaweed({ root }: Host): Promise<void> {
  const credentials = [{ accessKey: "touchmark", secretKey: SECRET }];
  const identities = [{ name: "touchmark", credentials, actions: ["Admin"] }];
  await root.write("s3/s3.json", JSON.stringify({ identities }));

  const weed = join(await seaweedPrograms(), "bin/weed");
  await root.start(
    "seaweed",
    `${weed} server -ip=127.0.0.1 -dir=s3 -s3 -s3.config=s3/s3.json -master.volumeSizeLimitMB=64 \
      -volume.max=32 -volume.minFreeSpace=0 -master.raftHashicorp -master.telemetry=false`,
  );
  await root.until(`${S3_CURL} -X PUT ${BUCKET_URL}`);
}

/** The number of objects that the follower has stored in its bucket. */
export async function objectsInBucket({ root }: Host): Promise<number> {
  const listing = await root.run(`${S3_CURL} '${BUCKET_URL}?list-type=2&prefix=reader'`);
  return listing.split("<Key>").length - 1;
}

/** Step 1 of the guide, as a bridge to the validator of `sponsor`, who runs under systemd. Returns the node's key. */
async function createHome(site: Site, { shell }: Member, sponsor: Founder): Promise<string> {
  await sponsor.shell.send(GENESIS_FILE, shell, "genesis.json");
  await shell.write(
    "ledger.secret",
    await sponsor.shell.run(`sudo cat ${NODE_HOME}/config/ledger.secret`),
    "600",
  );
  const { key: peerKey } = await sponsor.shell.json<{ key: string }>("touchmark chain status --json");

  const init = guideCommand(GUIDE, "touchmark node init")
    .replace("KEY@/dns4/follower.example.com", `${peerKey}@/dns4/${sponsor.nodeHost}`)
    .replace("--insecure-plain-keys", "")
    .replace("--p2p-dial-validators false", "")
    .replace("new.example.com", FOLLOWER_HOST);
  const { key } = await shell.json<{ key: string }>(`${init} --issue-api-key api.key --json`);

  await site.authority.issue([FOLLOWER_HOST], shell, ".touchmark/config");
  const tls = guideBlock("docs/guide/monitoring-and-security.md", 'tls-cert = "config/fullchain.pem"');
  for (const section of [tls.replace("api.example.com", FOLLOWER_HOST), ...SETTINGS]) {
    await addNodeSettings(shell, section, ".touchmark");
  }
  return key;
}

/** A node estimates when its disk will be full only after an hour, so the follower starts with such a history. */
async function addDiskHistory({ shell }: Member): Promise<void> {
  const used = await shell.run("df --block-size 1 --output=used,iused . | tail -n 1");
  const [bytes, inodes] = used.trim().split(/ +/).map(Number);
  const data = [6, 5, 4, 3, 2, 1].map((hours) => ({ time: Date.now() - hours * HOUR_MS, bytes, inodes }));
  await shell.write(
    ".touchmark/data/disk-usage.json",
    JSON.stringify({ version: 1, volumes: { data } }),
    "600",
  );
}

/** The first voter operates the follower. Returns a user who reads from it with its API key. */
export async function addFollower(
  site: Site,
  host: Host,
  voters: readonly [Founder, ...Founder[]],
): Promise<Member> {
  const [operator, ...others] = voters;
  await Promise.all([startPostgres(host), startSeaweed(host)]);
  const reader = await addMember(host, "reader");
  const key = await createHome(site, reader, operator);
  await addDiskHistory(reader);

  const proposal = guideCommand(GUIDE, "create add-follower").replace(
    "OPERATOR KEY",
    `${operator.name} ${key}`,
  );
  const { proposal: id } = await operator.shell.json<{ proposal: string }>(`${proposal} --yes --json`);
  for (const { shell } of others) await shell.run(`touchmark governance proposal vote ${id} yes --yes`);

  const variables = [
    `PGPASSWORD=${SECRET}`,
    "AWS_ACCESS_KEY_ID=touchmark",
    `AWS_SECRET_ACCESS_KEY=${SECRET}`,
  ];
  await host.root.write("/etc/touchmark/environment", variables.join("\n"), "600");
  await overrideUnit(
    host,
    "touchmark",
    "environment",
    guideBlock("docs/guide/validator.md", "EnvironmentFile"),
  );
  await installNode(host, reader);
  await host.root.until("curl --silent --show-error --fail-with-body http://127.0.0.1:7703/ready");

  const analyst = await host.addUser("analyst");
  await operator.shell.send(GENESIS_FILE, analyst, "genesis.json");
  await analyst.run(
    `touchmark config network add mint --node ${nodeUrl(FOLLOWER_HOST)} --trust genesis.json`,
  );
  return {
    name: "analyst",
    shell: analyst.with({ TOUCHMARK_API_KEY: await reader.shell.run("cat api.key") }),
  };
}
