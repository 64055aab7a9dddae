import { expect, onTestFinished, test } from "vitest";
import { SimulatedAgent } from "../../../../../test/support/mtconnect-agent.ts";
import { configure, Recorder } from "./recorder.ts";

async function connect(bufferSize = 100) {
  const agent = await new SimulatedAgent(bufferSize).start();
  onTestFinished(() => agent.stop());
  const recorder = new Recorder({ agent: agent.url, device: "Mill", interval: "10ms" });
  const read = () => {
    agent.requested.length = 0;
    return recorder.runUntil(() => agent.isCaughtUp && agent.requested.length > 1);
  };
  return { agent, recorder, read };
}

test("the first run starts at the current values, and a restart continues in sequence order", async () => {
  const { agent, read } = await connect();
  agent.add("state", "ACTIVE", "READY");
  expect(await read()).toEqual(["run=READY", "execution=READY"]);
  agent.add("state", "ACTIVE");
  agent.add("lathe", "STOPPED");
  agent.add("load", "1");
  agent.add("system", "Fault 7");
  agent.add("load", "2");
  const expected = ["run=ACTIVE", "execution=ACTIVE", "load=1", "system=FAULT", "fault system:7", "load=2"];
  expect(await read()).toEqual(expected);
  agent.add("system", "Normal");
  expect(await read()).toEqual(["system=NORMAL", "normal system:7"]);
});

test.each([false, true])(
  "a full buffer is read in pages without a gap (strict agent: %s)",
  async (isStrict) => {
    const { agent, read } = await connect(4);
    agent.isStrict = isStrict;
    await read();
    agent.add("load", "1", "2", "3", "4");
    expect(await read()).toEqual(["load=1", "load=2", "load=3", "load=4"]);
  },
);

test("an overrun is reported as a gap, and an alarm that was raised during it is recovered", async () => {
  const { agent, read } = await connect(3);
  await read();
  agent.add("system", "Fault 7");
  agent.add("load", "1", "2", "3", "4");
  expect(await read()).toEqual([
    "gap: the MTConnect agent's buffer overran, so sequences 2 to 3 are lost",
    ...["system=FAULT", "fault system:7", "load=2", "load=3", "load=4"],
  ]);
});

test.each([
  ["has passed the old sequence number", ["7", "8", "9"], false, "restarted (instance 1 is now 2)"],
  ["is behind the old sequence number", [], false, "restarted (instance 1 is now 2)"],
  ["keeps its instance id", [], true, "sequence went back from 3 to 1"],
])(
  "a restarted agent that %s is a gap, and is read from its start",
  async (_, loads, keepsInstanceId, reason) => {
    const { agent, read } = await connect();
    agent.add("load", "1", "2");
    await read();
    agent.restart({ keepsInstanceId });
    agent.add("load", ...loads);
    expect(await read()).toEqual([
      expect.stringContaining(reason),
      ...["run=UNAVAILABLE", "execution=UNAVAILABLE", ...loads.map((it) => `load=${it}`)],
    ]);
  },
);

test.each([
  ["is cut off", (xml: string) => xml.slice(0, -30), /sample\?from=2&count=99, line \d+: malformed XML/],
  ["never arrives", () => undefined, /cannot read http.*sample/],
  ["is a web page", () => "<html/>", /line 1: expected <MTConnectStreams>/],
  [
    "lacks a sequence number",
    (xml: string) => xml.replace(' sequence="3"', ""),
    /line 4: <Load> has no valid sequence/,
  ],
])("a response that %s is an error, and the next attempt loses nothing", async (_, corrupt, message) => {
  const { agent, recorder, read } = await connect();
  await read();
  agent.add("load", "1", "2");
  agent.corrupt = corrupt;
  await expect(recorder.run()).rejects.toThrow(message);
  agent.corrupt = (xml) => xml;
  expect(await read()).toEqual(["load=1", "load=2"]);
});

test("an observation that the agent sends again is dropped, and one with a bad timestamp is set aside", async () => {
  const { agent, read } = await connect();
  await read();
  agent.add("load", "1", "2");
  const repeated = '<Load dataItemId="load" sequence="1" timestamp="2024-05-01T08:00:00Z">0</Load>';
  agent.corrupt = (xml) =>
    xml.replace(/(?<=sequence="2" timestamp=")[^"]*/, "noon").replace("</Samples>", `${repeated}$&`);
  expect(await read()).toEqual([
    expect.stringMatching(/^malformed: .*line 3: .* timestamp "noon"/),
    "load=2",
  ]);
});

test("an agent with several devices needs the device's name", async () => {
  const { agent } = await connect();
  await expect(new Recorder({ agent: agent.url }).run()).rejects.toMatchObject({
    advice: 'Set "device" to one of: Mill, Lathe.',
  });
});

test.each([
  [{}, "agent: this key is required"],
  [{ agent: "http://mill:5000/current" }, "without a request or a password"],
  [{ agent: "http://mia:secret@mill" }, "without a request or a password"],
  [{ agent: "http://mill", file: "mill.txt" }, "an agent or a file"],
  [{ file: "absent.txt" }, "absent.txt is not a file"],
  [{ file: "stream.xml", follow: "true" }, "cannot be followed"],
])("the settings %j are rejected", (settings, message) => {
  expect(() => configure(settings)).toThrow(message);
});
