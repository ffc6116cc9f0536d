// Answers can arrive in another order than their requests were sent. This file keeps a late one from replacing a newer one.

/** Orders the requests for one value. */
export class AnswerOrder {
  #asked = 0;
  #used = 0;

  /** Call this before a request, and call its result with the answer in hand. That returns false if a later request has been answered. */
  ask(): () => boolean {
    const request = ++this.#asked;
    return () => (this.#used = Math.max(this.#used, request)) === request;
  }

  /** Call this when the value is known from elsewhere. The answers that are still on their way are then late. */
  outdate(): void {
    this.#used = ++this.#asked;
  }
}
