package history

const HiddenReadsMax = hiddenReadsMax
