import { homePaths } from "@touchmark/node/config/home";
import { type AdminListener, listenOnAdminSocket } from "../../src/admin/admin-server.ts";
import { ApiKeyStore } from "../../src/admin/api-keys.ts";

/** The admin socket of a home that has no node process. It only issues and revokes API keys. */
export function serveApiKeys(
  home: string,
  onChange: (digests: readonly string[]) => void,
): Promise<AdminListener> {
  const paths = homePaths(home);
  const apiKeys = new ApiKeyStore(paths.apiKeys);
  return listenOnAdminSocket(paths.adminSocket, (request) => {
    if (request.kind !== "apiKeyIssue" && request.kind !== "apiKeyRevoke")
      return Promise.reject(new Error(`the admin request ${request.kind} needs a real node`));
    const result = apiKeys.execute(request);
    onChange(apiKeys.digests);
    return Promise.resolve(result);
  });
}
