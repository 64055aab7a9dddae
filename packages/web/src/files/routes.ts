import type { PageRoute } from "../ui/route.ts";

export const FILES_ROUTES: readonly PageRoute[] = [
  { path: "/files", load: async () => (await import("./files-page.tsx")).FilesPage },
  { path: "/files/:file", load: async () => (await import("./file-page.tsx")).FilePage },
];
