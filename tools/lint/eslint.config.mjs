// SPDX-License-Identifier: Apache-2.0
import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  { files: ["**/*.mjs"], languageOptions: { globals: globals.node } },
  { files: ["src/reports/report/page/**", "tests/browser/**"], languageOptions: { globals: globals.browser } },
  { files: ["src/reports/report/page/*.js"], languageOptions: { sourceType: "script" } }, // joined in one <script>
];
