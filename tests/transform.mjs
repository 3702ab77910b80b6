/** Lets Jest read TypeScript, and packages that are published as ES modules only. `npm run check` looks at the types. */
import { transform } from "sucrase";

/** Node.js itself loads such a package, once for all test files of a worker. TypeBox has 700 modules. */
const FROM_PACKAGE = { code: "module.exports = requireOutsideJest(__filename);" };

export default {
  process: (source, file) => (/node_modules.*\.mjs$/.test(file) ? FROM_PACKAGE : fromUs(source, file)),
};

function fromUs(source, file) {
  const { code, sourceMap } = transform(source, {
    transforms: ["typescript", "imports", "jest"],
    disableESTransforms: true,
    sourceMapOptions: { compiledFilename: file },
    filePath: file,
  });
  return { code, map: sourceMap };
}
