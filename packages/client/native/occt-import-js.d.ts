declare module "occt-import-js" {
  const factory: import("../src/files/catalogue/step.ts").OpenCascadeFactory;
  export default factory;
}
