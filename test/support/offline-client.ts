import { Api } from "@touchmark/client";
import { TaskClient } from "@touchmark/tasks";
import { UNUSED_TRUST } from "./fuzz/target.ts";

/** Every read fails at once, with an error that is meant for the user. */
export function offlineClient(): TaskClient {
  const problem = { type: "about:blank", title: "Offline", status: 400, code: "OFFLINE", detail: "Offline" };
  const fetch = () => Promise.resolve(Response.json(problem, { status: 400 }));
  return new TaskClient({ apis: [new Api({ url: "http://127.0.0.1:1", fetch })], trusted: UNUSED_TRUST });
}
