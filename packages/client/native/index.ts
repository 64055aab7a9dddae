/** The Node-only part of the client: key files, chip files, custom modules and native signing. */

export { nativeSigner } from "@touchmark/core/native";
export * from "@touchmark/light/native";
export * from "./admin-socket.ts";
export { openChips } from "./chip-directory.ts";
export { ChipFile } from "./chip-file.ts";
export { directorySpool } from "./directory-spool.ts";
export { tryLock } from "./file-lock.ts";
export { CHANNEL_FILE, channelsDirectory, DEVNET_FILE, saveChannel } from "./home.ts";
export { becomeUser, type User, unprivilegedOwnerOf } from "./home-owner.ts";
export { Journal } from "./journal.ts";
export { LISTENER_LIMITS, type ListenerLimits } from "./listener/limits.ts";
export { Listener } from "./listener/listener.ts";
export {
  isModuleSaved,
  moduleLabel,
  readSavedModules,
  requireListed,
  saveModule,
} from "./module-directory.ts";
export { ModuleError } from "./module-error.ts";
export { checkModuleChange, loadedModules, loadModules } from "./module-loader.ts";
export { type ModulePackage, readModulePackage } from "./module-package.ts";
export { bindNamed, type NamedValues, queryNamed, type SqlFragment } from "./named-parameters.ts";
export { isHost, listenHostOf, peerAddressOf } from "./node-address.ts";
export { nodeFetch } from "./node-fetch.ts";
export { type NodeHost, nodeEnv, runNodeCommand, stopSignal } from "./node-process.ts";
export { pathSource } from "./path-source.ts";
export { readModelInNode } from "./read-model.ts";
export { saveStream } from "./save-stream.ts";
export * from "./sql.ts";
export { bytesOf, Sqlite, type SqliteParameters, type SqliteRow } from "./sqlite.ts";
export { WebApp, webFileOf } from "./web-app.ts";
