// What a page cannot do without a script: ask for a passkey, keep answers as they are typed, and add the reader's own time.
(() => {
  "use strict";
  const bytes = (text) =>
    Uint8Array.from(atob(text.replace(/-/g, "+").replace(/_/g, "/")), (one) => one.charCodeAt(0));
  const text = (buffer) =>
    btoa(String.fromCharCode(...new Uint8Array(buffer)))
      .replace(/\+/g, "-").replace(/\//g, "_").replace(/=+$/, "");

  // The challenge is in the page: some browsers want the call within the click, before anything is awaited.
  const sign = async (asked, signal, timeout) => {
    const ids = asked.credentials.split(",").filter(Boolean);
    const { rawId, response } = await navigator.credentials.get({
      signal,
      publicKey: {
        challenge: bytes(asked.challenge),
        rpId: asked.rp,
        allowCredentials: ids.map((id) => ({ type: "public-key", id: bytes(id) })),
        userVerification: "required",
        timeout,
      },
    });
    return {
      credential: text(rawId),
      authenticator_data: text(response.authenticatorData),
      client_data: text(response.clientDataJSON),
      signature: text(response.signature),
    };
  };

  const make = async (asked) => {
    const { rawId, response } = await navigator.credentials.create({
      publicKey: {
        challenge: bytes(asked.challenge),
        rp: { id: asked.rp, name: "Bailiwick" },
        user: { id: bytes(asked.user), name: asked.name, displayName: asked.name },
        pubKeyCredParams: [-7, -8, -257].map((alg) => ({ type: "public-key", alg })),
        authenticatorSelection: { residentKey: asked.resident, userVerification: "required" },
        hints: [asked.hint],
        attestation: "none",
        timeout: 120000,
      },
    });
    // Some password managers lack getPublicKey(), or fail in it. The console then reads the attestation.
    const key = await Promise.resolve().then(() => response.getPublicKey()).catch(() => null);
    return { credential: text(rawId), public_key: text(key ?? []), attestation: text(response.attestationObject ?? []) };
  };

  // Only where `bailiwick dev` runs the console.
  const pretend = async (asked, address) => {
    const body = new URLSearchParams({ challenge: asked.challenge });
    const answer = await fetch(address, { method: "POST", body });
    if (!answer.ok) throw new Error("no development passkey");
    return answer.json();
  };

  // `question`: as long as the browser asks for a passkey, the development one can still be taken in its place.
  const submit = async (form, answering, question) => {
    const trouble = form.querySelector("[data-trouble]");
    const buttons = form.querySelectorAll("button");
    trouble.textContent = "";
    buttons.forEach((one) => (one.disabled = !(question && one.dataset.development)));
    try {
      const fields = await answering;
      buttons.forEach((one) => (one.disabled = true));
      for (const name in fields) form.elements[name].value = fields[name];
      form.submit();
    } catch (error) {
      if (question?.aborted) return;
      const words = { NotAllowedError: "cancelled", AbortError: "cancelled", SecurityError: "address", NotSupportedError: "unable", TypeError: "unable" };
      trouble.textContent = trouble.dataset[words[error.name] || "failed"];
      buttons.forEach((one) => (one.disabled = false));
      buttons[0].focus();
    }
  };

  const offerPasskey = (form) => {
    const asked = form.querySelector("[data-challenge]").dataset;
    const development = form.querySelector("[data-development]");
    // Newcomers have no passkey, and should not wait for the browser to find that out.
    const timeout = development ? 20000 : 120000;
    let asking = new AbortController();
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      asking = new AbortController();
      const question = asking.signal;
      submit(form, form.dataset.passkey === "make" ? make(asked) : sign(asked, question, timeout), question);
    });
    development?.addEventListener("click", () => {
      asking.abort();
      submit(form, pretend(asked, development.dataset.development));
    });
  };

  // Once a form is complete, the signing page that it leads to appears below it. Any edit withdraws that offer at once.
  const signHere = (form) => {
    const place = document.getElementById(form.dataset.signHere);
    const button = form.querySelector("[data-prepares]");
    let timer;
    let edits = 0;
    const withdraw = () => {
      edits += 1;
      clearTimeout(timer);
      place.replaceChildren();
      button.hidden = false;
    };
    const prepare = async () => {
      if (form.querySelector(":invalid, [data-needed]:not(:checked)") || form.querySelector("#refusal select")?.value) return;
      const before = edits;
      const fields = new FormData(form);
      if (button.name) fields.set(button.name, button.value);
      const body = form.enctype === "multipart/form-data" ? fields : new URLSearchParams(fields);
      const html = await fetch(form.getAttribute("action"), { method: "POST", body })
        .then((answer) => (answer.ok ? answer.text() : "")).catch(() => "");
      const offer = new DOMParser().parseFromString(html, "text/html").querySelector("h1 ~ form[data-offer]");
      // The ordinary button stays, and shows what went wrong.
      if (!offer || before !== edits) return;
      if (form.dataset.signLabel) offer.querySelector(".yes:not([data-development])")?.replaceChildren(form.dataset.signLabel);
      place.replaceChildren(...offer.parentElement.querySelectorAll("h1 ~ :not([data-back])"));
      enhance(place);
      place.tabIndex = -1;
      if (document.activeElement === button) place.focus();
      button.hidden = true;
      // The console keeps a prepared statement for ten minutes, and a passkey may take two.
      timer = setTimeout(withdraw, 8 * 60000);
      offer.addEventListener("submit", () => clearTimeout(timer));
    };
    form.addEventListener("input", ({ target }) => {
      withdraw();
      timer = setTimeout(prepare, target.matches("textarea, [type=text]") ? 1000 : 0);
    });
    prepare();
  };

  for (const form of document.querySelectorAll("form[data-answers]")) {
    const status = form.querySelector("[data-status]");
    let timer;
    // The saves that are under way. They go one by one, because a slow one would replace later answers.
    let saving;
    const send = async () => {
      const body = new URLSearchParams(new FormData(form));
      body.set("quiet", "yes");
      // Such calls outlast their page, but have at most 64 KiB.
      const keepalive = body.toString().length < 60000;
      const answer = await fetch(form.dataset.answers, { method: "POST", body, keepalive }).catch(() => null);
      // Who was signed out in the meantime gets another page in the place of an answer.
      status.textContent = answer?.status === 204 ? form.dataset.kept : form.dataset.lost;
    };
    const keep = () => {
      timer = undefined;
      const queued = Promise.resolve(saving).then(send).then(() => saving === queued && (saving = undefined));
      saving = queued;
    };
    form.addEventListener("input", () => {
      clearTimeout(timer);
      timer = setTimeout(keep, 700);
    });
    // Sending the form saves the answers too, so it comes last.
    form.addEventListener("submit", (event) => {
      clearTimeout(timer);
      timer = undefined;
      if (!saving) return;
      event.preventDefault();
      saving.then(() => setTimeout(() => form.requestSubmit(event.submitter)));
    });
    form.querySelector("#all-yes")?.addEventListener("click", () => {
      form.querySelectorAll("[value=yes]").forEach((yes) => (yes.checked = true));
      form.dispatchEvent(new Event("input"));
      form.querySelector("#decision").scrollIntoView();
    });
    addEventListener("pagehide", () => (timer || saving) && send());
  }

  // A page's other forms do not send what was typed into the order, so their buttons wait until it is saved.
  const guardUnsaved = (form) => {
    const typed = () => new URLSearchParams(new FormData(form)).toString();
    const saved = typed();
    const warn = () => {
      const warning = typed() === saved ? "" : form.dataset.unsaved;
      document.querySelectorAll("[data-needs-saved]").forEach((button) => button.setCustomValidity(warning));
    };
    form.addEventListener("input", warn);
    warn();
  };

  // Any other form leaves the page, and a comment or a letter is then lost. The first click therefore only warns.
  const guardDraft = (field) => {
    let warned;
    const warn = (event) => {
      field.setCustomValidity("");
      const button = event.target.closest("button");
      const isUnsaved = field.value.trim() && field.value !== field.defaultValue;
      if (!button?.form || button.form === field.form || button === warned || !isUnsaved) return;
      warned = button;
      event.preventDefault();
      event.stopPropagation();
      field.closest("details")?.setAttribute("open", "");
      field.setCustomValidity(field.dataset.draft);
      field.reportValidity();
    };
    document.addEventListener("click", warn, true);
    // Downloading a letter does not leave its page.
    field.form.addEventListener("submit", () => (field.defaultValue = field.value));
    field.addEventListener("input", () => {
      warned = undefined;
      field.setCustomValidity("");
    });
  };

  // A field that the chosen kind of order does not need is hidden, and is not sent.
  const hideNeedless = (form) => {
    const button = form.querySelector("[name=step]");
    const follow = () => {
      for (const field of form.querySelectorAll("[data-hidden-if]")) {
        field.hidden = form.matches(field.dataset.hiddenIf);
        field.querySelectorAll("[name]").forEach((input) => (input.disabled = field.hidden));
      }
      // The console calls a field missing only up to the last step that the clerk has seen.
      if (button.value !== "start") button.value = [...form.querySelectorAll("[data-step]:has(.field:not([hidden]))")].at(-1).dataset.step;
    };
    form.addEventListener("input", follow);
    follow();
  };

  // A large register is not in the page, so the list of authorities gets the matches of what is typed above it.
  const offerMatches = (input) => {
    const select = document.getElementById(input.id === "authority_name" ? "authority" : "validator.authority");
    let timer;
    const find = async () => {
      const q = input.value;
      const address = `${input.form.getAttribute("action")}/authorities?${new URLSearchParams({ q })}`;
      const matches = await fetch(address).then((answer) => answer.json()).catch(() => null);
      if (!matches || q !== input.value) return;
      // Only the clerk changes the choice.
      [...select.options].filter((it) => !it.selected && !["", "not-listed"].includes(it.value)).forEach((it) => it.remove());
      const others = matches.filter(([id]) => id !== select.value);
      select.options[0].after(...others.map(([id, title]) => new Option(title, id)));
      select.size = Math.min(select.options.length, 8);
    };
    input.addEventListener("input", () => {
      clearTimeout(timer);
      timer = setTimeout(find, 200);
    });
  };

  // The reader's own time, where it is not UTC.
  const own = (at) => {
    if (Number.isNaN(at.getTime()) || at.getTimezoneOffset() === 0) return "";
    const form = { weekday: "short", hour: "2-digit", minute: "2-digit", hourCycle: "h23", timeZoneName: "short" };
    return ` (${at.toLocaleString(document.documentElement.lang, form)})`;
  };
  const addOwnTime = (time) => {
    const said = own(new Date(time.dateTime));
    if (time.classList.contains("at")) time.append(said);
    else if (time.title) time.title += said;
  };
  // Orders state local times, and forms take UTC unless they name a zone: whoever types one sees what it is here.
  const showOwnTime = (input) => {
    const shown = document.createElement("output");
    const zone = input.form?.elements.zone;
    const show = () => (shown.textContent = zone?.value ? "" : own(new Date(`${input.value}Z`)));
    shown.className = "soft";
    input.after(shown);
    input.addEventListener("input", show);
    zone?.addEventListener("input", show);
    show();
  };

  const focusField = (hash) => {
    const field = document.getElementById(hash.slice(1));
    if (!field?.closest("#open-step")) return false;
    field.closest("details")?.setAttribute("open", "");
    (field.querySelector("input") ?? field).focus();
    return true;
  };

  // Saving replaces only the form, so that the scan beside it stays at the page that the clerk is reading.
  const keepScan = (form) => {
    const typing = form.closest("#typing");
    const button = form.querySelector("[name=step]");
    const authority = form.elements.authority?.value;
    const save = async (link) => {
      const body = new URLSearchParams(new FormData(form));
      if (!link) body.set(button.name, button.value);
      button.disabled = true;
      let answer = await fetch(form.getAttribute("action"), { method: "POST", body }).catch(() => null);
      if (answer?.ok && answer.redirected && link) answer = await fetch(link.href).catch(() => null);
      // The ordinary way of sending the form shows what went wrong.
      if (!answer?.ok) return form.submit();
      const page = new DOMParser().parseFromString(await answer.text(), "text/html");
      if (!page.querySelector("#open-step")) return location.assign(answer.url);
      for (const id of ["typing", "deadline"]) {
        const part = page.getElementById(id);
        if (!part) continue;
        document.getElementById(id)?.replaceWith(part);
        enhance(part);
      }
      history.pushState(null, "", answer.url);
      onpopstate = () => location.hash || location.reload();
      if (focusField(link?.hash ?? "")) return;
      document.querySelector("#errors, #fill-in").focus({ preventScroll: true });
      document.getElementById("typing").scrollIntoView();
    };
    form.addEventListener("submit", (event) => {
      // The choice of the authority changes the whole page.
      if (button.value === "start" || form.elements.authority?.value !== authority) return;
      event.preventDefault();
      save();
    });
    typing.addEventListener("click", (event) => {
      const link = event.target.closest("a");
      if (!link) return;
      event.preventDefault();
      if (!focusField(link.hash) && form.reportValidity()) save(link);
    });
  };

  // One tick gives the usual answers to the clerk's three findings, which stay visible.
  const offerUsualFindings = (box) => {
    const { dual, conflict } = box.form.elements;
    const people = [...box.form.querySelectorAll("[name=protected]")];
    box.parentElement.hidden = false;
    box.form.addEventListener("change", ({ target }) => {
      if (target === box) {
        [dual.value, conflict.value] = box.checked ? ["both", "none"] : ["", ""];
        people.forEach((choice) => (choice.checked = box.checked && choice.value === "none"));
      }
      box.checked = dual.value === "both" && conflict.value === "none" && people.every((choice) => choice.checked === (choice.value === "none"));
    });
  };

  const offerBothKinds = (box) => {
    const group = box.closest("fieldset");
    const kinds = [...group.querySelectorAll("[name]")];
    const follow = ({ target }) => {
      if (target === box) kinds.forEach((kind) => (kind.checked = box.checked));
      box.checked = kinds.every((kind) => kind.checked);
    };
    box.parentElement.hidden = false;
    group.addEventListener("input", follow);
    follow({});
  };

  const enhance = (part) => {
    part.querySelectorAll("form[data-passkey]").forEach(offerPasskey);
    part.querySelectorAll("form[data-sign-here]:has([data-prepares])").forEach(signHere);
    part.querySelectorAll("form:has([data-hidden-if])").forEach(hideNeedless);
    part.querySelectorAll("form[data-unsaved]").forEach(guardUnsaved);
    part.querySelectorAll("[data-draft]").forEach(guardDraft);
    part.querySelectorAll(":is(#authority_name, #validator_name)[type=search]").forEach(offerMatches);
    part.querySelectorAll("time").forEach(addOwnTime);
    part.querySelectorAll("input[type=datetime-local]").forEach(showOwnTime);
    part.querySelectorAll("form:has(#open-step)").forEach(keepScan);
    part.querySelectorAll("#usual-findings").forEach(offerUsualFindings);
    part.querySelectorAll("#both-kinds").forEach(offerBothKinds);
  };
  enhance(document);
  focusField(location.hash);

  addEventListener("beforeprint", () => document.querySelectorAll("details").forEach((one) => (one.open = true)));
})();
