/**
 * The translations of index.html, by language and by the value of data-text or data-label.
 * @type {Record<string, Record<string, string>>}
 */
const TEXTS = { // oxlint-disable-line no-unused-vars -- page.js uses it
  en: {},
  de: {
    over: "Das haben alle zusammen gemalt.", board: "Das Brett. Die Pfeiltasten verschieben es, + und - zoomen.",
    zoomIn: "Näher", zoomOut: "Weiter weg", fit: "Das ganze Brett zeigen", play: "Abspielen", time: "Zeit",
    missing: "Diese Zeit lässt sich nicht zeigen. Versuche es noch einmal.",
    copy: "Link kopieren", copied: "Link kopiert", close: "Schließen",
    placements: "Gesetzte Felder", painters: "Personen", size: "Größe",
    works: "Kunstwerke", outlines: "Umrisse", search: "Gruppen suchen",
    more: "Mit der Suche findest du weitere.", none: "Keine Gruppe heißt so.",
    picture: "Bild speichern", film: "Film speichern", events: "Frühere Veranstaltungen",
    back: "Zurück zum Brett",
  },
  es: {
    over: "Esto es lo que se pintó entre todos.", board: "El tablero. Las flechas lo mueven; + y - acercan y alejan.",
    zoomIn: "Acercar", zoomOut: "Alejar", fit: "Mostrar todo el tablero", play: "Reproducir", time: "Momento",
    missing: "Ese momento no se puede mostrar. Inténtalo de nuevo.",
    copy: "Copiar enlace", copied: "Enlace copiado", close: "Cerrar",
    placements: "Casillas colocadas", painters: "Personas", size: "Tamaño",
    works: "Obras", outlines: "Contornos", search: "Buscar grupos",
    more: "Busca para encontrar más.", none: "Ningún grupo se llama así.",
    picture: "Guardar imagen", film: "Guardar película", events: "Eventos anteriores",
    back: "Volver al tablero",
  },
  fr: {
    over: "Voici ce qui a été peint ensemble.", board: "Le tableau. Les flèches le déplacent, + et - zooment.",
    zoomIn: "Zoom avant", zoomOut: "Zoom arrière", fit: "Montrer tout le tableau", play: "Lire", time: "Moment",
    missing: "Ce moment ne peut pas être montré. Réessayez.",
    copy: "Copier le lien", copied: "Lien copié", close: "Fermer",
    placements: "Cases posées", painters: "Personnes", size: "Taille",
    works: "Œuvres", outlines: "Contours", search: "Chercher un groupe",
    more: "Cherchez pour en trouver d’autres.", none: "Aucun groupe ne porte ce nom.",
    picture: "Enregistrer l’image", film: "Enregistrer le film", events: "Événements précédents",
    back: "Retour au tableau",
  },
  pl: {
    over: "Oto wspólnie namalowany obraz.", board: "Plansza. Strzałki ją przesuwają, a + i - zmieniają powiększenie.",
    zoomIn: "Przybliż", zoomOut: "Oddal", fit: "Pokaż całą planszę", play: "Odtwarzaj", time: "Czas",
    missing: "Tego czasu nie można pokazać. Spróbuj ponownie.",
    copy: "Kopiuj link", copied: "Skopiowano", close: "Zamknij",
    placements: "Postawione pola", painters: "Gracze", size: "Rozmiar",
    works: "Prace", outlines: "Kontury", search: "Szukaj grup",
    more: "Wyszukaj, aby znaleźć więcej.", none: "Żadna grupa się tak nie nazywa.",
    picture: "Zapisz obraz", film: "Zapisz film", events: "Poprzednie wydarzenia",
    back: "Wróć do planszy",
  },
};
