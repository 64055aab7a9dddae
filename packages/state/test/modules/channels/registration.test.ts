import { DAY, Duration, HOUR, must, toId } from "@touchmark/core";
import {
  CHANNEL_ACCOUNTS_MAX,
  type ChannelRegistration,
  chainSpace,
  channelIdOf,
  type GenesisBody,
  type GenesisChannel,
  SINGLETON_KEY,
} from "@touchmark/engine";
import { accountOf } from "@touchmark/engine/testing";
import { describe, expect, test } from "vitest";
import { channels } from "../../../src/modules/channels/records.ts";
import { channelGenesisOf, mainAccountOf } from "../../support/channel-genesis.ts";
import { validatorSetOf } from "../../support/foreign-chain.ts";
import { Ledger } from "../../support/ledger.ts";
import { digestOf, keyOf } from "../../support/parties.ts";
import { lastEvents } from "../identity/world.ts";
import { ChannelFixture, MainFixture } from "./channel-fixture.ts";

const EUR = { code: "EUR", decimals: 2 };

describe("genesis", () => {
  const { main, members } = must(channelGenesisOf().channel, "the channel");
  const module = { name: "tooling", version: "1.0.0", digest: digestOf("tooling") };
  const withChannel = (changes: Partial<GenesisChannel>) => channelGenesisOf(changes);

  test.each<[string, Partial<GenesisBody>]>([
    ["no channels domain", { ...channelGenesisOf(), domains: [] }],
    ["no ledger secret", { ...channelGenesisOf(), secretDigest: undefined }],
    ["a validator that no member operates", withChannel({ members: members.slice(1) })],
    [
      "a member without a validator",
      withChannel({ members: members.with(0, { key: keyOf("Cy"), account: mainAccountOf("Cy") }) }),
    ],
    [
      "one key for two members",
      withChannel({ members: members.map((it) => ({ ...it, key: keyOf("Reg") })) }),
    ],
    [
      "one account for two members",
      withChannel({ members: members.map((it) => ({ ...it, account: mainAccountOf("Reg") })) }),
    ],
    ["a currency that is bridged and issued", withChannel({ currencies: [EUR] })],
    ["a module that is listed twice", withChannel({ modules: [module, module] })],
    [
      "unsorted main-chain validators",
      withChannel({ main: { ...main, validators: main.validators.toReversed() } }),
    ],
  ])("H-1 a channel genesis with %s is rejected", (_, genesis) => {
    expect(() => new Ledger({ genesis })).toThrow("GENESIS_CHANNEL");
  });

  test("H-1 H-2 a channel derives the id that the main chain gives its registration", () => {
    const it = new ChannelFixture();
    const { arbiter, anchorTimeout, currencies } = must(channelGenesisOf().channel, "the channel");
    const { name, genesis } = must(it.ledger.view.get(chainSpace, SINGLETON_KEY), "the chain record");
    const validators = validatorSetOf(["Reg", "Reg2", "Cert", "Cert2"].map((by) => `validator of ${by}`));
    const registration = { name, genesis, validators, arbiter, anchorTimeout, currencies };
    expect(it.id).toEqual(channelIdOf({ ...it.ledger.chain, chainId: it.anchor.chainId }, registration));
    expect(it.anchor).toMatchObject({ validators: main.validators, height: 0 });
  });
});

describe("registration", () => {
  test("H-2 every part of a registration changes the id, so nobody can take a channel's id first", () => {
    const it = new MainFixture();
    const variants: Partial<ChannelRegistration>[] = [
      { name: "other" },
      { genesis: digestOf("other") },
      { validators: validatorSetOf(["v3"]) },
      { arbiter: it.account("Backup") },
      { anchorTimeout: HOUR },
      { currencies: [] },
    ];
    expect(variants.map((changes) => it.code("Cy", it.registerOp(changes)))).toEqual(
      variants.map(() => "ok"),
    );
    expect(it.code("Cy", it.registerOp())).toBe("DUPLICATE");
  });

  test("H-2 the anchor timeout is between anchorTimeoutMin and 90 days, to the nanosecond", () => {
    const it = new MainFixture();
    const codes = [HOUR - 1n, HOUR, 90n * DAY, 90n * DAY + 1n].map((timeout) =>
      it.code("Cy", it.registerOp({ anchorTimeout: Duration.of(timeout) })),
    );
    expect(codes).toEqual(["CHANNEL_TERMS_INVALID", "ok", "ok", "CHANNEL_TERMS_INVALID"]);
  });

  test("H-2 the main chain's own genesis, malformed validator sets and wrong currencies are refused", () => {
    const it = new MainFixture();
    const { name, genesis } = must(it.ledger.view.get(chainSpace, SINGLETON_KEY), "the chain record");
    const variants: Partial<ChannelRegistration>[] = [
      { name, genesis },
      { validators: validatorSetOf(["v1", "v2"]).toReversed() },
      { validators: validatorSetOf(["v1", "v1"]) },
      { currencies: [EUR, EUR] },
      { currencies: [{ ...EUR, decimals: 3 }] },
    ];
    for (const changes of variants)
      expect(it.code("Cy", it.registerOp(changes))).toBe("CHANNEL_TERMS_INVALID");
  });
});

describe("members on the main chain", () => {
  const dependents = (it: MainFixture, name: string) =>
    accountOf(it.ledger.view, it.account(name)).dependents;

  test("H-3 H-5 the channel opens with the last founder, and its anchor timeout starts then", () => {
    const it = new MainFixture({ isOpen: false });
    it.mustSend("Moe", it.joinOp("Moe", "v3"));
    expect([it.channel.status, it.relay(it.ops.anchor())]).toEqual(["PROPOSED", "WRONG_STATUS"]);
    it.ledger.wait(2n * DAY);
    it.mustSend("Max", it.joinOp("Max", "v2"));
    expect([it.channel.status, it.anchor.time]).toEqual(["OPEN", it.ledger.now]);
    expect(["Mia", "Max", "Moe"].map((name) => dependents(it, name))).toEqual([1, 1, 0]);
    it.expectInvariants();
  });

  test("H-3 a join proof is valid for only one channel", () => {
    const it = new MainFixture({ isOpen: false });
    const { proof } = it.joinOp("Max", "v2", toId("chan", new Uint8Array(20)));
    expect(it.code("Max", { ...it.joinOp("Max", "v2"), proof })).toBe("POSSESSION_UNPROVEN");
  });

  test("H-3 an account is a member exactly while its key is anchored, and cannot close until then", () => {
    const it = new MainFixture();
    it.mustSend("Moe", it.joinOp("Moe", "v3"));
    expect(it.code("Moe", it.closeOp())).toBe("NOT_A_MEMBER");
    it.changeValidators("v1", "v2", "v3");
    expect(lastEvents(it.ledger)).toEqual(["channel.validatorsChanged", "channel.memberAdded"]);
    it.mustSend("Moe", it.closeOp());
    expect(it.code("Moe", { kind: "participant.close" })).not.toBe("ok");
    it.changeValidators("v1", "v2");
    expect(it.channel.closeVotes).toEqual([]);
    expect(it.code("Moe", it.sendOp(1))).toBe("NOT_A_MEMBER");
    it.mustSend("Moe", { kind: "participant.close" });
    it.changeValidators("v1", "v2", "v3");
    expect(it.channel.members).toHaveLength(2);
    it.expectInvariants();
  });

  test("H-3 H-11 a member that rotates its validator key stays a member, and the votes to close lapse", () => {
    const it = new MainFixture();
    it.mustSend("Max", it.joinOp("Max", "v3"), it.closeOp());
    it.changeValidators("v1", "v2", "v3");
    it.changeValidators("v1", "v3");
    expect([dependents(it, "Max"), it.channel.closeVotes]).toEqual([1, []]);
    it.expectInvariants();
  });

  test("H-3 H-11 the members cannot close the channel by vote while a validator is unclaimed", () => {
    const it = new MainFixture();
    it.changeValidators("v1", "v2", "v3");
    for (const name of ["Mia", "Max"]) it.mustSend(name, it.closeOp());
    expect(it.channel.status).toBe("OPEN");
    it.mustSend("Moe", it.joinOp("Moe", "v3"));
    for (const name of ["Mia", "Max", "Moe"]) it.mustSend(name, it.closeOp());
    expect(it.channel.status).toBe("SETTLED");
    expect(["Mia", "Max", "Moe"].map((name) => dependents(it, name))).toEqual([0, 0, 0]);
  });

  test("H-3 a 65th account does not become a member, and the validator set still changes", () => {
    const it = new MainFixture();
    const former = Array.from({ length: CHANNEL_ACCOUNTS_MAX - 2 }, (_, i) => mainAccountOf(`former ${i}`));
    it.ledger.plant(channels, it.id, { ...it.channel, accounts: [...it.channel.accounts, ...former] });
    it.mustSend("Moe", it.joinOp("Moe", "v3"));
    it.changeValidators("v1", "v2", "v3");
    expect([it.anchor.validators.length, it.channel.members.length]).toEqual([3, 2]);
  });
});
