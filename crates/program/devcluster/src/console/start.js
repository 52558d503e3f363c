// The story goes on in other tabs, so the page reloads when it has moved.
const stage = (page) => page.querySelector("[data-stage]")?.dataset.stage;
const follow = async () => {
  if (document.hidden) return;
  const text = await fetch("/").then((answer) => answer.text()).catch(() => "");
  const now = stage(new DOMParser().parseFromString(text, "text/html"));
  if (now && now !== stage(document)) location.replace("/");
};
if (stage(document)) {
  document.addEventListener("visibilitychange", follow);
  setInterval(follow, 3000);
}
