/** The bundler copies the file, or builds it as a worker, and gives its URL. */
declare module "*url" {
  const url: string;
  export default url;
}
