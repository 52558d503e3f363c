// Node.js finds a module by its whole name only.
export default {
  input: "edge.json",
  output: { path: "edge", module: { extension: ".js" } },
  plugins: ["@hey-api/client-fetch", "@hey-api/sdk", "@hey-api/typescript"],
};
