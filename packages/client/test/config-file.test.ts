import { HOUR, SECOND } from "@touchmark/core";
import { expect, test } from "vitest";
import { ConfigSection } from "../src/config-file.ts";

function read(text: string) {
  const config = ConfigSection.parse("etc/a.yaml", text, "See the guide.");
  const values = {
    serial: config.text("serial") ?? config.missing("serial"),
    port: config.section("mqtt").integer("port", 1, 100),
    every: config.duration("every", SECOND, HOUR),
    files: config.sections("inputs").map((it) => it.path("file")),
  };
  config.rejectUnknownKeys();
  return values;
}

test("values stay text, and relative paths start from the file's directory", () => {
  expect(read("serial: 007\nevery: 1h\nmqtt:\n  port: 9\ninputs:\n  - file: a\n  - file: /b")).toEqual({
    serial: "007",
    port: 9,
    every: HOUR,
    files: ["etc/a", "/b"],
  });
});

test.each([
  ["", "etc/a.yaml:1: serial: this key is required"],
  ["\nserail: 1", "etc/a.yaml:2: serail: unknown key"],
  [
    "serial: 1\nmqtt:\n  port: 1.5",
    'etc/a.yaml:3: mqtt.port: expected a whole number from 1 to 100, got "1.5"',
  ],
  ["serial: 1\ninputs:\n  - fil: a", "etc/a.yaml:3: inputs[0].fil: unknown key"],
  ["serial: 1\nevery: 2h", "etc/a.yaml:2: every: expected a duration from 1s to 1h"],
  ["serial: 1\nmqtt: on", "etc/a.yaml:2: mqtt: expected indented lines"],
  ["serial: 1\nserial: 2", "etc/a.yaml:2: Map keys must be unique"],
  ["- a", 'etc/a.yaml: expected lines such as "key: value"'],
])("the error for %j names its place", (text, message) => {
  expect(() => read(text)).toThrow(message);
});
