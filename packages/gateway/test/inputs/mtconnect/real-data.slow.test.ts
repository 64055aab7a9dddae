import { readFileSync } from "node:fs";
import { parseXml } from "@touchmark/standards";
import { describe, expect, test } from "vitest";
import { hasMachineData, machineData } from "../../../../../test/support/machine-data.ts";
import { readDevices } from "../../../src/inputs/mtconnect/devices.ts";
import { Recorder } from "./recorder.ts";

const NIST = "mtconnect-nist";

/** Counts the values in a log without the parser. Each condition of these logs is alone on its line. */
function countValues(log: string): number {
  const lines = log.split("\n").filter((it) => /^20[^|]*\|[^@]/.test(it));
  const count = (line: string) =>
    /^[^|]*\|[^|]*\|(?:normal|warning|fault|unavailable)\|\d*\|\|\|/i.test(line)
      ? 1
      : (line.split("|").length - 1) / 2;
  return lines.reduce((sum, it) => sum + count(it), 0);
}

if (hasMachineData())
  describe("real machines", () => {
    test.each([
      [`${NIST}/Cover-Hurco04-01of20.txt`, `${NIST}/Devices-tdp-mtc.xml`, "Hurco04"],
      [`${NIST}/Cover-Hurco04-06of20.txt`, `${NIST}/Devices-tdp-mtc.xml`, "Hurco04"],
      [`${NIST}/Hurco01-20170518-20170519.txt`, `${NIST}/Devices.xml`, "Hurco01"],
      [`${NIST}/Mazak01-20170516-20170517.txt`, `${NIST}/Devices.xml`, "Mazak01"],
      [`${NIST}/GFAgie01-20161004-20161005.txt`, `${NIST}/Devices.xml`, "GFAgie01"],
      ["mtconnect-okuma/okuma.txt", "mtconnect-okuma/Devices.xml", "OKUMA"],
    ])("every value of %s is read, with and without its Devices file", async (log, devices, device) => {
      const file = machineData(log);
      const plain = await new Recorder({ file }).run();
      const described = await new Recorder({ file, devices: machineData(devices), device }).run();
      expect([...plain, ...described].filter((it) => it.startsWith("malformed"))).toEqual([]);
      const values = plain.filter((it) => /^[\w-]+=/.test(it));
      expect(values.length).toBe(countValues(readFileSync(file, "utf8")));
      const unaliased = (texts: readonly string[]) =>
        texts.filter((it) => !/^(?:execution|program)=/.test(it));
      expect(unaliased(described).length).toBe(unaliased(plain).length);
      expect(described).toContain("execution=ACTIVE");
    });

    test("the Mazak's fault is raised and cleared", async () => {
      const texts = await new Recorder({ file: machineData(`${NIST}/Mazak01-20170516-20170517.txt`) }).run();
      expect(texts.filter((it) => it.includes("motion_cond:"))).toEqual([
        "fault motion_cond:732 ACCELERATION DISTANCE EXCEED",
        "normal motion_cond:732",
      ]);
    });

    test("the recorded stream gives its 2,002 observations in sequence order, and only once", async () => {
      const recorder = new Recorder({ file: machineData(`${NIST}/qdr_input086.xml`) });
      const texts = await recorder.run();
      expect(recorder.items.filter((it) => it.kind === "observation")).toHaveLength(2_002);
      expect(texts.filter((it) => /^execution=|^\w+ system:|^malformed/.test(it))).toEqual([
        ...["fault system:454B Limit switch A-", "normal system:454B"],
        ...["execution=ACTIVE", "execution=READY", "execution=UNAVAILABLE"],
      ]);
      expect(await recorder.run()).toEqual([]);
    });

    test.each([
      [`${NIST}/Devices.xml`, 8],
      [`${NIST}/Devices-tdp-mtc.xml`, 10],
      ["mtconnect-okuma/Devices.xml", 2],
    ])("%s has %d devices, each with an execution item", (path, count) => {
      const devices = readDevices(path, parseXml(path, readFileSync(machineData(path))));
      const usable = devices.filter(({ items }) =>
        [...items.values()].some((it) => (it.alias ?? it.name) === "execution"),
      );
      expect([devices.length, usable.length]).toEqual([count, count]);
    });
  });
