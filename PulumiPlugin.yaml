# Lets YAML, Python, Go and C# use the component: `pulumi package add`. What is exported is in components/plugin.ts.
runtime:
  name: nodejs
  options:
    packagemanager: npm
    # components/plugin.js loads TypeScript itself.
    typescript: false
requiredPulumiVersion: ">=3.208.0"
