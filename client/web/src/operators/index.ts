// The operators' page. Package mappage puts this script into its HTML; players never load it. Begin with page.ts.

import { matchLanguage, setLanguage, t } from "../page/base/i18n.ts";
import { Page } from "./page.ts";
import texts from "./texts.json";

const language = matchLanguage(navigator.languages);
setLanguage(language, texts[language]);
document.documentElement.lang = language;
document.title = t("page.title");
new Page(document.documentElement.dataset["demo"] === "true").start();
