export { digestOf, keyOf, signerOf } from "@touchmark/engine/testing";
