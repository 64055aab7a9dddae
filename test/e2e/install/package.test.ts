/** One release, installed with npm and from its archive, and the example module built against it. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  appendFileSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { Spec, Validation } from "@cyclonedx/cyclonedx-library";
import { Api, readEvents } from "@touchmark/client";
import { signerOf } from "@touchmark/client/keys";
import { readKeyFile } from "@touchmark/client/native";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { NATIVE_PACKAGES } from "../../../scripts/bundle.ts";
import { scratchDirectory, stoppedDevnet } from "../../support/devnet.ts";
import { startDevnetWith } from "../../support/devnet-process.ts";
import { claimPorts } from "../../support/ports.ts";
import { readImage, shellLine } from "./support/image.ts";
import {
  ARCHIVE,
  buildRelease,
  installPackages,
  RELEASE,
  ROOT,
  run,
  UNTRACKED_FILE,
  unpackArchive,
} from "./support/installation.ts";
import { expectReleasedChainContinues } from "./support/upgrade-story.ts";

const WAIT = { timeout: 120_000, interval: 200 };
/** The upgrade runs a demo and about sixty commands as processes, which takes ten minutes on a busy host. */
const UPGRADE_TIMEOUT_MS = 1_200_000;
await buildRelease();
const [{ directory, touchmark: TOUCHMARK }, archive] = await Promise.all([
  installPackages(),
  unpackArchive(),
]);
const { home } = await stoppedDevnet();
const devnet = await startDevnetWith(TOUCHMARK, home, []);

afterAll(() => devnet.stop());

test("an installed node serves the web app", async () => {
  expect(await (await fetch(devnet.url)).text()).toContain("<title>Touchmark</title>");
});

test("the installed CLI loads the gateway, its inputs and the integration server", async () => {
  const cwd = join(directory, "mill");
  cpSync(join(ROOT, "examples/integrations/mtconnect"), cwd, { recursive: true });
  const touchmark = async (line: string) => {
    const args = [TOUCHMARK, ...line.split(" "), "--home", home];
    const { stdout, stderr } = await run(process.execPath, args, { cwd });
    return stdout + stderr;
  };
  await touchmark(
    "design create housing.stl --title Housing --price 0 --currency EUR --policy open --yes --as ben",
  );
  await touchmark("production job create Housing --stock --yes --as mia");
  expect(await touchmark("production gateway --config gateway.yaml --as mia-printer --until-done")).toContain(
    "completed step",
  );
  for (const input of ["mqtt", "opc-ua"]) {
    writeFileSync(join(cwd, "incomplete.yaml"), `inputs: [{ type: ${input} }]`);
    await expect(
      touchmark("production gateway --config incomplete.yaml --as mia-printer --check"),
    ).rejects.toThrow(/inputs\[0\]/);
  }
  await touchmark("integrations serve --check --as mia");
});

test("the installed CLI and web app have the STEP reader, with its licence", async () => {
  writeFileSync(join(directory, "empty.step"), "ISO-10303-21; END-ISO-10303-21;");
  const line = "design create empty.step --price 0 --currency EUR --policy open --yes --as ben";
  const args = [TOUCHMARK, ...line.split(" "), "--home", home];
  // Only Open CASCADE can find that the file has no shape.
  expect((await run(process.execPath, args, { cwd: directory })).stderr).toContain("has no shape");
  const assets = readdirSync(join(directory, "node_modules/@touchmark/web/dist/assets")).join(" ");
  for (const name of [/occt-import-js-\S+\.wasm/, /occt-import-js-\S+\.js/, /license\.occt-\S+\.txt/])
    expect(assets).toMatch(name);
});

test("the installed node includes the licences of the packages in its bundles", () => {
  const licences = readFileSync(
    join(directory, "node_modules/@touchmark/operator/bundles/LICENCES.md"),
    "utf8",
  );
  expect(licences).toMatch(/^## @noble\/hashes .*\n\nThe MIT License/m);
  expect(licences).toMatch(/^## libp2p /m);
});

test("the installed type declarations compile in strict mode", async () => {
  writeFileSync(
    join(directory, "use.ts"),
    `export { Agent } from "@touchmark/agent";
import type { StatusResponse } from "@touchmark/api";
export { defineWorkload } from "@touchmark/cli/workload";
import { Api } from "@touchmark/client";
export { importParts } from "@touchmark/importer";
import type { Input, TaskClient } from "@touchmark/tasks";
import { transferMoney } from "@touchmark/tasks/payments";
export const pay = (client: TaskClient, input: Input<typeof transferMoney.input>) => transferMoney(client, input);
export const status: Promise<StatusResponse> = new Api({ url: "http://127.0.0.1:7702" }).status();
`,
  );
  const flags = [
    "--noEmit",
    "--strict",
    "--module",
    "nodenext",
    "--target",
    "es2024",
    "--types",
    "",
    "--lib",
    "es2024,dom",
  ];
  const checked = await run(join(ROOT, "node_modules/.bin/tsc"), [...flags, join(directory, "use.ts")], {
    cwd: directory,
  });
  expect(checked.stdout).toBe("");
});

test("the installed sim command runs a fork on a seed and on a shipped scenario", async () => {
  const simulator = join(directory, "node_modules/@touchmark/simulator");
  cpSync(join(simulator, "examples/consensus-fork/src/shuffled-leaders.ts"), join(directory, "fork.ts"));
  const command = [join(directory, "node_modules/.bin/sim"), "--protocol", "fork.ts"];
  const sim = async (...args: readonly string[]) =>
    (await run(process.execPath, [...command, ...args], { cwd: directory })).stdout;
  expect(await sim("--seeds", "1")).toContain("No violation found.");
  expect(await sim("--scenario", join(simulator, "scenarios/faults/twins.scenario"))).toContain("passed");

  const example = JSON.parse(readFileSync(join(simulator, "experiments/one-host.json"), "utf8"));
  writeFileSync(
    join(directory, "a.json"),
    JSON.stringify({ ...example, validators: [4], pairs: 1, seeds: 1 }),
  );
  const compare = [join(directory, "node_modules/.bin/sim"), "compare", "a.json"];
  const { stdout } = await run(process.execPath, compare, { cwd: directory });
  expect(stdout).toMatch(/Code: version [\d.]+\. /);
});

test.each(["consensus", "simulator"])(
  "every link in the README of the installed %s package works",
  (name) => {
    const readme = join(directory, "node_modules/@touchmark", name, "README.md");
    const links = readFileSync(readme, "utf8").match(/(?<=\]\()[^):#]+(?=[)#])/g) ?? [];
    expect(links).toContain("docs/guide/forking-consensus.md");
    expect(links.filter((it) => !existsSync(join(dirname(readme), it)))).toEqual([]);
  },
);

test("the file modes in an npm package do not depend on the builder's umask", async () => {
  const { stdout } = await run("sh", ["-c", "tar --list --verbose --file touchmark-operator-*.tgz"], {
    cwd: RELEASE,
  });
  expect(new Set(stdout.match(/^\S+/gm))).toEqual(new Set(["-rw-r--r--"]));
});

describe("the archive", () => {
  const read = (path: string) => readFileSync(join(archive, path), "utf8");

  test("SHA256SUMS covers every other file of the release", async () => {
    const { stdout } = await run("sha256sum", ["--check", "SHA256SUMS"], { cwd: RELEASE });
    const files = readdirSync(RELEASE).filter((it) => it !== "SHA256SUMS");
    expect(new Set(stdout.trim().split("\n"))).toEqual(new Set(files.map((it) => `${it}: OK`)));
  });

  test("every entry belongs to root, has the same time, and is readable but not writable by others", async () => {
    const list = ["--list", "--verbose", "--utc", "--file", `${ARCHIVE}.tar.gz`];
    const { stdout } = await run("tar", list, { maxBuffer: Number.POSITIVE_INFINITY });
    const usual = /^(?:[d-]rwxr-xr-x|-rw-r--r--) 0\/0 +\d+ 2020-01-01 00:00 /;
    expect(
      stdout
        .trim()
        .split("\n")
        .filter((it) => !usual.test(it)),
    ).toEqual([]);
  });

  test("it has neither an untracked file of the checkout nor the checkout's path", async () => {
    expect(globSync(UNTRACKED_FILE, { cwd: archive })).toEqual([]);
    const search = run("grep", [
      "--recursive",
      "--files-with-matches",
      "--fixed-strings",
      `${ROOT}/packages`,
      archive,
    ]);
    await expect(search).rejects.toMatchObject({ code: 1, stdout: "" });
  });

  test("it has every example, deployment file and page that its guides and its programs name", () => {
    const named = globSync(["docs/{guide,start}/**/*.md", "lib/cli/bundles/*.{js,mjs}"], {
      cwd: archive,
    }).flatMap(
      (it) =>
        readFileSync(join(archive, it), "utf8").match(/\b(?:examples|deploy|docs)\/[\w/-]+\.\w+/g) ?? [],
    );
    const inCheckout = named.filter((it) => existsSync(join(import.meta.dirname, "../../..", it)));
    expect(inCheckout).toContain("examples/load/manufacturing.yaml");
    expect(inCheckout.filter((it) => !existsSync(join(archive, it)))).toEqual([]);
  });

  test("the SBOM is valid, and it and the licences name Node and every copied or bundled package", async () => {
    const sbom = readFileSync(`${ARCHIVE}.cdx.json`, "utf8");
    expect(await new Validation.JsonStrictValidator(Spec.Version.v1dot6).validate(sbom)).toBeNull();
    const components: { name: string; version: string }[] = JSON.parse(sbom).components;
    const listed = components.map((it) => `${it.name} ${it.version}`);
    const copied = globSync("lib/**/node_modules/{*,@*/*}/package.json", { cwd: archive })
      .map((it) => JSON.parse(read(it)))
      .map((it) => `${it.name} ${it.version}`);
    // The source maps name pnpm's directory of each bundled file.
    const bundled = globSync("lib/*/bundles/*.map", { cwd: archive })
      .flatMap((it) => [...read(it).matchAll(/\.pnpm\/(@?[^@]+)@([^_/]+)/g)])
      .map(([, name = "", version]) => `${name.replace("+", "/")} ${version}`);
    const node = (await run(join(archive, "runtime/bin/node"), ["--version"])).stdout.trim().slice(1);
    const shipped = [...new Set([...copied, ...bundled, `node ${node}`])];
    expect(shipped.filter((it) => !listed.includes(it))).toEqual([]);
    for (const name of ["classic-level", "libp2p"]) expect(shipped.join()).toContain(`,${name} `);
    // The web app has the first in its scripts and the second in its style sheet.
    for (const name of ["preact", "@fontsource-variable/inter"]) expect(listed.join()).toContain(`,${name} `);
    expect(listed.filter((it) => /^(?:@types\/|typescript |vite |rolldown )/.test(it))).toEqual([]);

    // The SBOM also lists the previous release and its packages, which have their own file of licences.
    const licences = globSync("{.,previous}/THIRD-PARTY-LICENCES.md", { cwd: archive }).map(read).join("\n");
    const thirdParty = listed.filter((it) => !it.startsWith("touchmark "));
    expect(thirdParty.filter((it) => !licences.includes(`\n## ${it} (`))).toEqual([]);
    for (const owner of ["Node.js contributors", "The LevelDB Authors"]) expect(licences).toContain(owner);
  });

  test("every package that is not bundled loads in the archive's Node", async () => {
    const script = NATIVE_PACKAGES.map((it) => `await import("${it}");`).join("");
    const args = ["--input-type=module", "--eval", `${script} console.log("loaded");`];
    const options = { cwd: join(archive, "lib"), env: {} };
    expect((await run(join(archive, "runtime/bin/node"), args, options)).stdout).toBe("loaded\n");
  });

  test("the CLI runs through symbolic links with nothing on PATH, and reads STEP files", async () => {
    const cwd = scratchDirectory();
    symlinkSync(archive, join(cwd, "current"));
    symlinkSync("current/bin/touchmark", join(cwd, "touchmark"));
    const options = { cwd, env: { PATH: "/nonexistent", HOME: cwd } };
    const touchmark = (line: string) => run("./touchmark", [...line.split(" "), "--home", home], options);
    expect((await touchmark("node start --help")).stdout).toContain("Usage: touchmark-node start");
    writeFileSync(join(cwd, "blank.step"), "ISO-10303-21; /* blank */ END-ISO-10303-21;");
    const create = "design create blank.step --price 0 --currency EUR --policy open --yes --as ben";
    expect((await touchmark(create)).stderr).toContain("has no shape");
  });

  test("N-376 a process switches to previous/ and back, although its link has gone", async () => {
    const cwd = scratchDirectory();
    const program = `import { execute, nextProgram, previousProgram } from "${ROOT}/packages/core/native/launcher.ts";
      import { rmSync, writeSync } from "node:fs";
      const [step] = process.argv.slice(2);
      writeSync(1, process.pid + " " + process.env.TOUCHMARK_RELEASE + "\\n");
      rmSync("current", { force: true });
      if (step === "start") execute(previousProgram("touchmark-node", process.env), ["activate"]);
      if (step === "activate") execute(nextProgram("touchmark-node", process.env), []);`;
    const [next, previous] = [join(cwd, "next"), join(cwd, "next/previous")];
    for (const root of [next, previous]) {
      cpSync(join(archive, "bin"), join(root, "bin"), { recursive: true });
      symlinkSync(join(archive, "runtime"), join(root, "runtime"));
      mkdirSync(join(root, "lib/operator/src"), { recursive: true });
      writeFileSync(join(root, "lib/operator/src/main.js"), program);
    }
    symlinkSync(next, join(cwd, "current"));
    const running = run("current/bin/touchmark-node", ["start"], { cwd });
    const lines = [next, previous, next].map((it) => `${running.child.pid} ${it}\n`);
    expect((await running).stdout).toBe(lines.join(""));
  });

  test("N-376 a chain of the previous release continues with an RFQ, a dispute, a proposal, a coded and sealed unit, a spreading failure, a pending approval and a channel", {
    timeout: UPGRADE_TIMEOUT_MS,
  }, async () => {
    await expectReleasedChainContinues(archive);
  });

  test("N-376 the unit and the image start the script that can switch, and the image has previous/", async () => {
    const stoppedNode = join((await stoppedDevnet()).home, "node-0");
    const install = ["node", "service", "install", "--dry-run", "--home", stoppedNode];
    const { stdout, stderr } = await run(join(archive, "bin/touchmark"), install);
    expect(stdout + stderr).toContain(`ExecStart="${archive}/bin/touchmark-node"`);
    await run("bwrap", [...readImage(archive).sandbox(scratchDirectory()), "ls", "/opt/touchmark/previous"]);
  });

  test("the archive and the npm packages run a TypeScript workload in a directory without packages", async () => {
    const cwd = scratchDirectory();
    cpSync(join(archive, "examples/load/holds.ts"), join(cwd, "holds.ts"));
    writeFileSync(join(cwd, "package.json"), '{ "type": "commonjs" }');
    const args = ["node", "load", "holds.ts", "--rate", "2", "--seconds", "1", "--home", home];
    const runs = [
      run(join(archive, "bin/touchmark"), args, { cwd }),
      run(process.execPath, [TOUCHMARK, ...args], { cwd }),
    ];
    for (const { stdout } of await Promise.all(runs)) expect(stdout).toContain("ok: 2");
  });

  test.each([
    ["archive", join(archive, "bin/touchmark")],
    ["npm packages", TOUCHMARK],
  ])(
    "the integration server of the %s hosts the web app, and parses a file in a worker",
    async (_, touchmark) => {
      const [cwd, port] = [scratchDirectory(), (await claimPorts()) + 1];
      writeFileSync(
        join(cwd, "integrations.yaml"),
        `port: ${port}\ndata: data\nhistory: none\nweb: { enabled: true }\n`,
      );
      const argsOf = (line: string) => ["integrations", ...line.split(" "), "--home", home];
      await run(touchmark, argsOf("init --yes --as mia"), { cwd });
      const { stdout: key } = await run(touchmark, argsOf("key create erp --scope tasks:write"), { cwd });
      const server = spawn(touchmark, argsOf("serve"), { cwd, stdio: "ignore" });
      onTestFinished(() => void server.kill("SIGKILL"));
      const url = `http://127.0.0.1:${port + 1}`;
      await expect
        .poll(async () => await (await fetch(url)).text(), WAIT)
        .toBe(read("lib/web/dist/index.html"));
      const response = await fetch(`${url}/v1/tasks/import/parts?dryRun=true`, {
        method: "POST",
        headers: { authorization: `Bearer ${key.trim()}`, "content-type": "application/json" },
        body: JSON.stringify({ file: { name: "parts.csv", text: "number,unit\nPIN,pcs\n" } }),
      });
      expect(await response.json()).toMatchObject({ result: { imported: 1 } });
    },
  );

  test("the image's command runs a node with a fork that becomes healthy, and SIGTERM stops it cleanly", async () => {
    const image = readImage(archive);
    const volume = scratchDirectory();
    cpSync(join(archive, "examples/consensus-fork/src/shuffled-leaders.ts"), join(volume, "fork.ts"));
    const healthCheck = shellLine(image.healthCheck);
    const page = "fetch('http://127.0.0.1:7702').then((it) => it.text()).then(console.log)";
    const script = `set -e
      touchmark node testnet network 127.0.0.1 --domains none
      mv network/node-0 "$TOUCHMARK_HOME"
      export TOUCHMARK_CONSENSUS_PROTOCOL="$HOME/fork.ts"
      ${healthCheck} 2> /dev/null || echo "unhealthy before the start"
      TINI_SUBREAPER=1 ${shellLine([...image.entrypoint, ...image.command])} &
      until ${healthCheck} 2> /dev/null; do kill -0 $!; sleep 0.5; done
      /opt/touchmark/runtime/bin/node --eval "${page}"
      kill -TERM $!
      wait $!`;
    const { stdout } = await run("bwrap", [...image.sandbox(volume), "sh", "-c", script]);
    expect(stdout).toMatch(/unhealthy before the start.*^ok$.*<title>Touchmark<\/title>.*"stopped"/ms);
    expect(stdout).toContain("running a consensus fork");
  });
});

/** An organisation with its own home, which has its devnet key. */
class Member {
  readonly home: string;
  readonly nodeHome: string;
  private readonly env: NodeJS.ProcessEnv;

  constructor(name: string) {
    this.home = join(directory, name);
    this.nodeHome = join(this.home, "channels/tools/node");
    this.env = { ...process.env, TOUCHMARK_HOME: this.home, TOUCHMARK_NODE: devnet.url };
    for (const file of [`keys/${name}.json`, "genesis.json"]) cpSync(join(home, file), join(this.home, file));
  }

  async run(line: string): Promise<string> {
    const args = [TOUCHMARK, ...line.split(" ")];
    return (await run(process.execPath, args, { cwd: directory, env: this.env })).stdout;
  }

  inChannel(line: string): Promise<string> {
    return this.run(`${line} --channel tools`);
  }

  /** Returns a function that stops the node. */
  start(): () => Promise<unknown> {
    const args = [TOUCHMARK, "node", "start", "--channel", "tools"];
    const child = spawn(process.execPath, args, { env: this.env, stdio: ["ignore", "ignore", "inherit"] });
    const ended = once(child, "close");
    const stop = () => (child.kill("SIGINT") ? ended : Promise.resolve());
    onTestFinished(async () => void (await stop()));
    return stop;
  }
}

describe("the example module", () => {
  const source = join(directory, "lending");
  const TARBALL = join(source, "touchmark-tool-lending-1.0.0.tgz");

  beforeAll(async () => {
    const filter = (path: string) => !/\/(?:node_modules|dist)$/.test(path);
    cpSync(join(ROOT, "examples/custom-module"), source, { recursive: true, filter });
    // `npm pack` runs the compiler, which is the only tool borrowed from this repository.
    const env = { ...process.env, PATH: `${join(ROOT, "node_modules/.bin")}:${process.env["PATH"]}` };
    await run("npm", ["pack", "--silent"], { cwd: source, env });
  });

  test("the example's story runs on the installed packages", async () => {
    const script = `import { runStoryFile } from "@touchmark/state/testing";
import lending from "./dist/index.js";
runStoryFile(process.argv[2], lending);`;
    writeFileSync(join(source, "story.js"), script);
    const runStory = (file: string) => run(process.execPath, ["story.js", file], { cwd: source });
    await runStory("test/lending.story");
    const story = readFileSync(join(source, "test/lending.story"), "utf8");
    writeFileSync(join(source, "wrong.story"), story.replace("FORFEITED", "RETURNED"));
    await expect(runStory("wrong.story")).rejects.toThrow("status is FORFEITED");
  });

  /** Writes a variant of the compiled example, and returns its directory. */
  function releaseOf(version: string, code: string): string {
    const path = join(directory, `lending-${version}`);
    mkdirSync(path);
    const manifest = { name: "touchmark-tool-lending", version, main: "index.js" };
    writeFileSync(join(path, "package.json"), JSON.stringify(manifest));
    writeFileSync(join(path, "index.js"), code);
    return path;
  }

  /** The fix refuses small deposits, so only the old code can replay the first loan. It also adds an operation. */
  async function fixByVote(mia: Member, max: Member, code: string): Promise<void> {
    const incompatible = releaseOf("2.0.0", code.replace("tm.text(1, 64)", "tm.text(1, 8)"));
    await expect(mia.inChannel(`channel module install ${incompatible}`)).rejects.toThrow(
      "changes the keyspace loans",
    );
    const additions = `const notes = tm.keyspace("loanNotes", 30001, loanId, tm.boolean, "members");
const noted = tm.event("loan.noted", 30001, { loan: loanId }, "members");
const note = tm.operation({ ...accept, name: "loan.note", number: 30003, events: [noted],
  run(ctx, { loan }) { ctx.put(notes, loan, true); ctx.emit(noted, { loan }); } });
manifest.keyspaces.push(notes);
export default`;
    const fixed = releaseOf(
      "1.0.1",
      code
        .replace("deposit > 0", "deposit > 3000")
        .replace("export default", additions)
        .replace("confirm]", "confirm, note]"),
    );
    const { reference } = JSON.parse(await mia.inChannel(`channel module install ${fixed} --json`));
    await mia.inChannel(
      `governance proposal create activate-module ${reference} --waive-delay --in 1s --yes`,
    );
    await max.inChannel("governance proposal vote touchmark-tool-lending yes --yes");
    await expect.poll(() => mia.inChannel("chain status"), WAIT).toMatch(/1 of 2 ready.*Not ready: max/);
    await max.inChannel(`channel module install ${fixed}`);
    for (const it of [mia, max])
      await expect
        .poll(() => it.inChannel("chain status"), WAIT)
        .toMatch(/^modules +touchmark-tool-lending@1.0.1/im);
  }

  test("N-1020 N-1022 the packed example runs in a channel, a vote replaces it, and a modified copy is refused", async () => {
    const [mia, max] = [new Member("mia"), new Member("max")];
    const ports = [await claimPorts(), await claimPorts()] as const;
    await run(process.execPath, [TOUCHMARK, "devnet", "fund", "max", "100", "--home", home]);

    const plain = "--yes --insecure-plain-keys";
    await max.run(`channel join tools ${plain} --port-base ${ports[1]} --out max.json`);
    const terms = `--member max.json --arbiter arbiter --currency EUR --module ${TARBALL}`;
    await mia.run(`channel create tools ${plain} --port-base ${ports[0]} ${terms}`);
    const accept = "channel join tools --yes --invitation tools-invitation.json";
    const code = readFileSync(join(source, "dist/index.js"), "utf8");
    appendFileSync(join(source, "dist/index.js"), 'console.log("the modified module ran");');
    await expect(max.run(accept)).rejects.toThrow("runs touchmark-tool-lending@1.0.0");
    await expect(max.run(`${accept} --module ${source}`)).rejects.toThrow("MODULE_MISMATCH");
    await max.run(`${accept} --module ${TARBALL}`);
    const stops = [mia.start(), max.start()];
    for (const port of ports)
      await expect
        .poll(async () => (await fetch(`http://127.0.0.1:${port + 3}/ready`)).status, WAIT)
        .toBe(200);
    await max.run("channel deposit tools 100 EUR --yes");

    const offer =
      "chain op loan offer --borrower max --tool Mould --currency EUR --deposit 3000 --due +7d --json";
    const mould = /loan1[0-9a-z]{38}/.exec(await mia.inChannel(offer))?.[0] ?? "";
    await max.inChannel(`chain op loan accept --loan ${mould}`);
    await expect(max.inChannel(`chain op loan accept --loan ${mould}`)).rejects.toThrow(
      /LOAN_NOT_OFFERED.*no longer on offer/,
    );
    await fixByVote(mia, max, code);
    await expect(mia.inChannel(offer.replace(" --json", ""))).rejects.toThrow("AMOUNT_ZERO");
    await max.inChannel(`chain op loan note --loan ${mould}`);
    expect(await mia.inChannel("chain loan list --of max --status ACTIVE")).toMatch(/Mould.*30\.00 EUR/);
    await mia.inChannel(`chain op loan confirm --loan ${mould.slice(0, 12)}`);
    expect(await max.inChannel(`chain loan show ${mould}`)).toMatch(/RETURNED.*Record verified/s);
    await expect(mia.run("chain loan list")).rejects.toThrow("unknown command");

    await max.inChannel("pay transfer mia 1 EUR --yes");
    // This process lacks the module. It still reads the events up to that payment.
    const signer = signerOf(await readKeyFile(join(mia.home, "keys/mia.json"), () => Promise.resolve("")));
    const api = new Api({ url: `http://127.0.0.1:${ports[0] + 2}`, credentials: { signer } });
    const document = await api.unvalidated({ path: "/v1/openapi.json" });
    expect(document).toHaveProperty(["paths", "/v1/custom/loans/{id}", "get"]);
    expect(document).toHaveProperty("components.schemas.CustomLoan.properties.deposit");
    for (const kind of ["loan.offer", "loan.changed"])
      expect(JSON.stringify(document)).toContain(`{"const":"${kind}"}`);
    expect(await api.unvalidated({ path: "/v1/problems/LOAN_NOT_OFFERED" })).toHaveProperty("advice");
    expect(await (await fetch(`${devnet.url}/v1/openapi.json`)).text()).not.toContain("loan.offer");
    const onDisconnect = (cause: unknown) => expect.unreachable(`${cause}`);
    for await (const { event } of readEvents({ apis: [api], from: "0.0", onDisconnect }))
      if (event.kind === "pay.transferred") break;

    await Promise.all(stops.map((stop) => stop()));
    // Any text file can serve as the passphrase.
    const passphrase = `--passphrase-file ${join(source, "package.json")}`;
    await max.inChannel(`node backup --to backup ${passphrase}`);
    await max.run(`node restore --backup backup --home restored --insecure-plain-keys ${passphrase}`);
    await max.run("node verify --home restored");

    const modules = join(max.nodeHome, "config/modules");
    for (const it of readdirSync(modules)) cpSync(join(source, "dist/index.js"), join(modules, it));
    const refusal = { code: 3, stdout: "", stderr: expect.stringMatching(/^MODULE_MISMATCH/) };
    await expect(max.inChannel("node start")).rejects.toMatchObject(refusal);
    await max.inChannel(`channel module install ${TARBALL}`);
    const stopped = { code: 6, stderr: expect.stringMatching(/MODULE_REQUIRED.*lending@1\.0\.1/s) };
    await expect(max.inChannel("node start")).rejects.toMatchObject(stopped);
    await max.inChannel("channel module install lending-1.0.1");
    await max.inChannel("node verify");
  });
});
