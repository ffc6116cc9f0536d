// check.mjs must find the features that the comments name, and no others.

export function tooNew(query: URLSearchParams | null, button: HTMLButtonElement, ctx: CanvasRenderingContext2D) {
  const { size } = new URL("").searchParams; // lacks api.URLSearchParams.size
  return [
    size,
    query?.size, // lacks api.URLSearchParams.size
    AbortSignal.timeout(1), // lacks api.AbortSignal.timeout_static
    button.checkVisibility(), // lacks api.Element.checkVisibility
    ctx.roundRect(0, 0, 1, 1), // lacks api.CanvasRenderingContext2D.roundRect
    new OffscreenCanvas(1, 1), // lacks api.OffscreenCanvas
    window.requestIdleCallback, // lacks api.Window.requestIdleCallback
    [1].toSorted(), // lacks javascript.builtins.Array.toSorted
    new Uint8Array().toReversed(), // lacks javascript.builtins.TypedArray.toReversed
    "".isWellFormed(), // lacks javascript.builtins.String.isWellFormed
    Promise.withResolvers(), // lacks javascript.builtins.Promise.withResolvers
    new Intl.Segmenter(), // lacks javascript.builtins.Intl.Segmenter
    /(?<=a)b/, // lacks javascript.regular_expressions.lookbehind_assertion
  ];
}

export function fine(own: { timeout: number }, onlyAType: OffscreenCanvas) {
  return [new Map().size, own.timeout, onlyAType, [1].at(0), structuredClone(1)];
}
