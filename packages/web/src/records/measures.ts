/** The measures that several panels or pages show. Each has one name and one definition. */
interface Measure {
  readonly name: string;
  readonly definition: string;
}

export const MEASURES = {
  made: {
    name: "Output of all stages",
    definition: "Made each day. Goods count again when they become another part or batch",
  },
  delivered: { name: "Delivered", definition: "The quantity that customers accepted each day" },
  sales: {
    name: "Sales",
    definition:
      "Completed orders and accepted goods, less credit notes, without shipping or VAT that was added to a price",
  },
  proceeds: {
    name: "Net proceeds",
    definition:
      "Your share of what was paid or invoiced on the ledger, after royalties, fees and credit notes",
  },
  royalties: { name: "Royalties and fees", definition: "Royalties, access fees and kit fees for each day" },
} as const satisfies Readonly<Record<string, Measure>>;
