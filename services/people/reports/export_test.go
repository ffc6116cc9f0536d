package reports

const LaterNotesMax = laterNotesMax
