import { searchDesigns, textParameter } from "@touchmark/api";
import { parseMoney } from "@touchmark/client/text";
import { invalidField } from "../problems.ts";
import { type Domain, listOperation, reading } from "../reads.ts";

export const designsDomain: Domain = {
  name: "designs",
  reads: () => [
    listOperation(
      reading("designs", "catalogue", "searchCatalogue", "Search the designs that can be ordered"),
      "Catalogue",
      searchDesigns,
      {
        stricter: {
          maxPrice: textParameter(
            'The highest price per unit in `currency`, such as "2.50".',
            /^\d{1,15}(\.\d{1,18})?$/,
          ),
        },
        async resolve(client, query) {
          const price = query.get("maxPrice");
          const currency = query.get("currency");
          if (price === null) return {};
          if (currency === null) throw invalidField("currency", "is required with maxPrice.");
          return { maxPrice: parseMoney(price, await client.currency(currency)) };
        },
      },
    ),
  ],
};
