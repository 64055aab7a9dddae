import { idToText } from "@touchmark/core";
import { participantName } from "@touchmark/tasks/internal";
import { objectOf, operation, TEXT } from "../operation.ts";
import { type Domain, reading } from "../reads.ts";

const companyOperation = operation({
  ...reading("identity", "me", "getCompany", "Get the company for which this server acts"),
  query: {},
  response: objectOf("Company", { id: TEXT, name: TEXT, chainId: TEXT }),
  async handle({ client }) {
    const id = await client.me();
    return { id: idToText("acct", id), name: await participantName(client, id), chainId: client.chainId };
  },
});

export const identityDomain: Domain = {
  name: "identity",
  reads: () => [companyOperation],
};
