// Decisions are made in other tabs. Whoever comes back sees what became of them.
document.addEventListener("visibilitychange", () => {
  if (document.visibilityState === "visible") location.replace("/");
});
