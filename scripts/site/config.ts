/** The VitePress configuration. The sidebar is derived from the tables of docs/README.md. */
import { posix } from "node:path";
import { type DefaultTheme, defineConfig } from "vitepress";
import { addressOf, HOME_PAGE, readPage, slugOf } from "./pages.ts";

/** Search leaves out the decision records and the changelog, so that they do not hide the guides. */
const NOT_SEARCHED = /^(?:adr\/|CHANGELOG)/;

const manifest: { description: string; version: string } = JSON.parse(readPage("package.json"));

function linksIn(text: string): DefaultTheme.SidebarItem[] {
  return [...text.matchAll(/\[([^\]]+)\]\(([^)]+)\)/g)].map(([, label = "", path = ""]) => ({
    text: label.charAt(0).toUpperCase() + label.slice(1),
    link: addressOf(posix.join("docs", path)),
  }));
}

/** A table row whose first cell is a link is one entry. Any other row with links is a group. */
function entriesOf(row: string): DefaultTheme.SidebarItem[] {
  const [, first = "", rest = ""] = row.split("|").map((it) => it.trim());
  if (first.startsWith("[")) return linksIn(first);
  const items = linksIn(rest);
  return items.length === 0 ? [] : [{ text: first, collapsed: true, items }];
}

/** A section lists the rows of its own table, and then its subsections. */
function groupOf(section: string): DefaultTheme.SidebarItem {
  const [own = "", ...subsections] = section.split(/^### /m);
  const [text = "", ...lines] = own.split("\n");
  const rows = lines.filter((it) => it.startsWith("|"));
  return { text, items: [...rows.flatMap(entriesOf), ...subsections.map(groupOf)] };
}

function sidebar(): DefaultTheme.SidebarItem[] {
  const [, ...sections] = readPage(HOME_PAGE).split(/^## /m);
  return sections.map(groupOf);
}

export const config = defineConfig({
  title: "Touchmark",
  description: manifest.description,
  base: process.env["SITE_BASE"] ?? "/",
  metaChunk: true,
  // A preview of some pages links to pages that it leaves out.
  ignoreDeadLinks: process.env["SITE_PAGES"] ? true : "localhostLinks",
  markdown: {
    html: false,
    attrs: { disable: true },
    anchor: { slugify: slugOf },
    config(markdown) {
      const { fence } = markdown.renderer.rules;
      markdown.renderer.rules.fence = (tokens, index, ...rest) => {
        const token = tokens[index];
        if (token?.info !== "mermaid") return fence?.(tokens, index, ...rest) ?? "";
        return `<pre class="mermaid" v-pre>${markdown.utils.escapeHtml(token.content)}</pre>`;
      };
    },
  },
  themeConfig: {
    nav: [{ text: `Version ${manifest.version}`, link: "/CHANGELOG.md" }],
    sidebar: sidebar(),
    outline: [2, 3],
    search: {
      provider: "local",
      options: {
        _render: (source, page, markdown) =>
          NOT_SEARCHED.test(page.relativePath) ? "" : markdown.render(source, page),
        miniSearch: {
          searchOptions: { combineWith: "AND", boostDocument: (id) => (id.includes("/guide/") ? 2 : 1) },
        },
      },
    },
  },
});
