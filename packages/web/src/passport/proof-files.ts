/** Most visitors never save or open a proof file, so the page loads this code only when they do. */
export { exportPassport, openPassportProof } from "@touchmark/client/light";
