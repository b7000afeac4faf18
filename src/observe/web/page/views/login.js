// The login form.
import { html } from '../vendor/lit-html.js';
import { logIn } from '../core/connection.js';
import { store, update } from '../core/store.js';
import { onSubmit } from '../parts/widgets.js';

const attempt = { busy: false };

async function submit(form) {
  update(attempt, { busy: true });
  store.notice = '';
  try {
    await logIn(Object.fromEntries(new FormData(form)));
  } catch (error) {
    store.notice = error.message;
    form.password.value = '';
    form.password.focus();
  }
  update(attempt, { busy: false });
}

export default function login() {
  return html`
    <main class="login">
      <form class="stack" method="post" @submit=${onSubmit(submit)}>
        <img src="icon.svg" alt="" width="112" height="112">
        <h1>Parhelion</h1>
        <p class="dim">Log in with your account on ${location.hostname}.</p>
        <label class="field">User <input name="user" autocomplete="username" autocapitalize="off" required autofocus></label>
        <label class="field">Password <input name="password" type="password" autocomplete="current-password" required></label>
        <button class="primary" ?disabled=${attempt.busy}>Log in</button>
        <p class="refusal" role="alert">${store.notice}</p>
      </form>
    </main>`;
}
