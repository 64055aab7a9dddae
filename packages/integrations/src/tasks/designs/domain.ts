import { searchDesigns } from "@touchmark/api";
import { type Domain, listOperation, reading } from "../reads.ts";

export const designsDomain: Domain = {
  name: "designs",
  reads: () => [
    listOperation(
      reading("designs", "catalogue", "searchCatalogue", "Search the designs that can be ordered"),
      "Catalogue",
      searchDesigns,
    ),
  ],
};
