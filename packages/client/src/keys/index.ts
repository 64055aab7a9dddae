/** Signing keys and the format of key files. */
export * from "@touchmark/light/keys";
