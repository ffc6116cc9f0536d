// @ts-check
// Translates the page, and writes its numbers and times as the visitor's browser does. Without this script, the page is in English.

/** @type {Record<string, Record<string, string>>} */
const TEXTS = {
  en: {},
  de: {
    over: "Diese Veranstaltung ist vorbei. Das haben alle zusammen gemalt.", picture: "Das fertige Brett", placements: "Gesetzte Felder", painters: "Personen",
    size: "Größe", first: "Erstes Feld", last: "Letztes Feld", play: "Film abspielen", film: "Das Brett im Zeitraffer",
  },
  es: {
    over: "Este evento ha terminado. Esto es lo que se pintó entre todos.", picture: "El tablero terminado", placements: "Casillas colocadas", painters: "Personas",
    size: "Tamaño", first: "Primera casilla", last: "Última casilla", play: "Ver la película", film: "El tablero a cámara rápida",
  },
  fr: {
    over: "Cet événement est terminé. Voici ce qui a été peint ensemble.", picture: "Le tableau terminé", placements: "Cases placées", painters: "Personnes",
    size: "Taille", first: "Première case", last: "Dernière case", play: "Voir le film", film: "Le tableau en accéléré",
  },
  pl: {
    over: "To wydarzenie się zakończyło. Oto wspólnie namalowany obraz.", picture: "Ukończona plansza", placements: "Postawione pola", painters: "Gracze",
    size: "Rozmiar", first: "Pierwsze pole", last: "Ostatnie pole", play: "Odtwórz film", film: "Plansza w przyspieszonym tempie",
  },
};

const language = navigator.languages.map((tag) => tag.slice(0, 2)).find((code) => code in TEXTS) ?? "en";
document.documentElement.lang = language;
for (const element of document.querySelectorAll("p, img, dt, dd, summary")) {
  const { text = "", number, ms } = /** @type {HTMLElement} */ (element).dataset;
  const translation = TEXTS[language]?.[text];
  if (translation && element instanceof HTMLImageElement) element.alt = translation;
  else if (translation) element.textContent = translation;
  else if (number) element.textContent = Number(number).toLocaleString();
  else if (ms) element.textContent = new Date(Number(ms)).toLocaleString([], { dateStyle: "medium", timeStyle: "short" });
}
