//! The translated texts for a call-back that covers several requests.

use super::Text;

pub(crate) const SAME_CALL: Text = [
    "The same call can cover these requests. Each opens in turn, and needs its own signature.",
    "Le même appel peut couvrir ces demandes. Chacune s'ouvre à son tour et demande sa propre signature.",
    "Derselbe Anruf kann auch diese Ersuchen abdecken. Sie öffnen sich nacheinander, und jedes braucht eine eigene Unterschrift.",
];
pub(crate) const SAME_ORDER: Text = ["same order", "même injonction", "dieselbe Anordnung"];
pub(crate) const CONFIRMED_TO_YOU: Text = [
    "The authority has confirmed this same order to you, and you signed that on {time}. You need not call again, but this request needs your signature too.",
    "L'autorité vous a déjà confirmé cette même injonction, et vous l'avez attesté le {time}. Il est inutile de rappeler, mais cette demande doit aussi porter votre signature.",
    "Die Behörde hat Ihnen dieselbe Anordnung schon bestätigt, und Sie haben das am {time} unterschrieben. Sie müssen nicht noch einmal anrufen, aber auch dieses Ersuchen braucht Ihre Unterschrift.",
];
pub(crate) const CONFIRMED_TO_COLLEAGUE: Text = [
    "The authority has confirmed this same order to {person}, who signed that on {time} and can sign here without a new call. Sign only if you have called yourself.",
    "L'autorité a déjà confirmé cette même injonction à {person}, qui l'a attesté le {time} et peut signer ici sans rappeler. Ne signez que si vous avez appelé vous-même.",
    "Die Behörde hat dieselbe Anordnung schon gegenüber {person} bestätigt. {person} hat das am {time} unterschrieben und kann hier ohne neuen Anruf unterschreiben. Unterschreiben Sie nur, wenn Sie selbst angerufen haben.",
];
pub(crate) const DENIED: Text = [
    "This order may be forged. On {time}, {person} signed that the authority did not confirm it.",
    "Cette injonction est peut-être falsifiée. Le {time}, {person} a attesté que l'autorité ne l'a pas confirmée.",
    "Diese Anordnung ist möglicherweise gefälscht. Am {time} hat {person} unterschrieben, dass die Behörde sie nicht bestätigt hat.",
];
pub(crate) const NEXT_PART: Text = [
    "This page shows another request of the same order. You have signed for:",
    "Cette page montre une autre demande de la même injonction. Vous avez signé pour :",
    "Diese Seite zeigt ein weiteres Ersuchen derselben Anordnung. Unterschrieben haben Sie für:",
];
pub(crate) const NEXT_ORDER: Text = [
    "This page shows a different order of the same authority. Ask about it before you hang up. You have signed for:",
    "Cette page montre une autre injonction de la même autorité. Demandez sa confirmation avant de raccrocher. Vous avez signé pour :",
    "Diese Seite zeigt eine andere Anordnung derselben Behörde. Fragen Sie danach, bevor Sie auflegen. Unterschrieben haben Sie für:",
];
