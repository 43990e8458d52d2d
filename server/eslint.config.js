import js from "@eslint/js";
import globals from "globals";

const parsesMarkup = ["innerHTML", "outerHTML", "insertAdjacentHTML"].map((property) => ({
    property,
    message: "Names and messages must stay text: build elements with h().",
}));

export default [
    { ignores: ["target/"] },
    js.configs.recommended,
    {
        rules: {
            curly: "error",
            eqeqeq: ["error", "always", { null: "ignore" }],
            "no-eval": "error",
            "no-restricted-properties": ["error", ...parsesMarkup],
            "no-shadow": "error",
            "no-var": "error",
            "prefer-const": "error",
        },
    },
    { files: ["src/main/**"], languageOptions: { globals: globals.browser } },
    { files: ["src/test/**"], languageOptions: { globals: globals.node } },
];
