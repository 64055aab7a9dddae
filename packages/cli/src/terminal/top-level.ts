/** The top-level commands. This file has no imports, so `touchmark --help` loads nothing else. */

/** Each summary fits on one line of the help. */
export const TOP_LEVEL = {
  "Buying and selling": {
    inbox: "Show what waits for you",
    search: "Find designs and makers",
    shop: "Prices, purchases, rate cards and reviews",
    message: "Encrypted messages",
    design: "Designs, kits and licences",
    order: "Orders, from escrow to settlement",
    purchase: "Purchase orders between companies",
    shipment: "Despatch and receive lots and units",
    trade: "Offers, requests for quotes, bids and contracts",
    pay: "Balances, payments, holds and currencies",
    finance: "Invoices, receivables, advances and rewards",
    file: "Stored files and their readers",
  },
  "Making and servicing": {
    part: "Part numbers, bills and suppliers",
    import: "Load parts, bills, stock and orders from CSV",
    production: "Machines, lots, jobs, the agent and the gateway",
    unit: "Products, their passports and seals",
    label: "Labels for pieces, units and pallets",
    certification: "Standards, programmes, audits and certificates",
    service: "Maintenance, meters, warranties and recalls",
    integrations: "EPCIS, Digital Link, passports and webhooks",
  },
  "Members and networks": {
    participant: "Participants, roles, sessions and delegations",
    governance: "Proposals, parameters and arbiters",
    channel: "Private channels",
    key: "Your signing keys",
    network: "Your saved networks",
    devnet: "Run a local test network",
    node: "Set up, run, back up and recover a node",
    doctor: "Check a node, and print each problem with its fix",
    top: "Watch the network live",
    chain: "Status, blocks, events, proofs and raw transactions",
    load: "Run a load test",
    completion: "Print a completion script for bash, zsh or fish",
  },
} as const;

type Sections = typeof TOP_LEVEL;
export type TopLevelName = { [Heading in keyof Sections]: keyof Sections[Heading] }[keyof Sections];

export const TOP_LEVEL_SUMMARIES: ReadonlyMap<string, string> = new Map(
  Object.values(TOP_LEVEL).flatMap((it) => Object.entries(it)),
);
