### Die Sätze zum Umfang einer Anordnung und die Begleittexte einer Antwort.
### Die englische Datei erklärt, wo ein Text erscheint und welche Werte er enthält.

## parcel: The text that accompanies an encrypted answer.

parcel-receipt-request = Bitte bestätigen Sie den Empfang, indem Sie auf unsere E-Mail mit diesem Code antworten:

## scope: What a letter says about an order's scope.

scope-other-targets = Zu den übrigen darin genannten Kennungen antworten wir gesondert.
scope-same-targets = Unsere weiteren Antworten auf diese Anordnung können dieselben Kennungen betreffen.
scope-no-inference = Diese Ablehnung besagt nicht, ob oder wo zu einer dieser Kennungen Daten gespeichert sind.
scope-reply-concerns-following-identifiers = Diese Antwort betrifft folgende Kennungen aus Ihrer Anordnung:
scope-covers-only-records-keep = Sie umfasst nur die Daten, die wir in folgendem Rechtsraum aufbewahren:
scope-only-named-port = Wo Ihre Anordnung einen Quellport nennt, gilt das Ergebnis für diesen Port; andere können die Adresse benutzt haben.
scope-phone = Telefonnummern
scope-ip = IP-Adressen
scope-period-checked = Geprüft haben wir die Zeit von { $from } bis vor { $to } ({ $kinds }).

## confirmation: The letter that confirms a preservation.

confirmation-subject = Ihre Anordnung zur Sicherung von Daten
confirmation-preserved = Wir sichern etwaige Datensätze ({ $kinds }), die wir bis zum { $stored } gespeichert hatten und noch besitzen, zu den folgenden Kennungen: { $subjects }. Die Sicherung dauert bis zum { $until }. Wenn Sie sie länger benötigen, teilen Sie uns das bitte vorher mit.
confirmation-by-search = Bei einer Telefonnummer oder einer IP-Adresse umfasst sie die Konten, die unsere Suche dazu gefunden hat.
confirmation-unprotected = Wir konnten zu den folgenden Kennungen keine Datensätze sichern oder können nicht bestätigen, dass alle gesichert sind: { $subjects }. Solche Datensätze können gelöscht werden.
confirmation-not-everywhere = Zu den folgenden Kennungen können wir nicht bestätigen, dass sich die Sicherung auf alle Orte erstreckt, an denen wir Datensätze speichern: { $subjects }. Datensätze an anderen Orten können gelöscht werden. Das besagt nicht, ob es welche gibt.
confirmation-no-disclosure = Dieses Schreiben gibt keine Daten heraus und bestätigt nicht, dass es welche gibt. Für die Herausgabe ist eine eigene Anordnung nötig.
confirmation-until = Unsere Sicherung der Daten dauert bis zum { $until }, sofern sie nicht verlängert wird.

## plain: The letters and e-mails about an order that needs no request for them.

plain-acknowledgement =
    Ihre Nachricht ist am { $time } bei uns eingegangen.
    Unser Zeichen lautet { $number }.
    Diese automatische Antwort bestätigt nur den Eingang.
plain-your-message = Ihre Nachricht
plain-without-number =
    Ihre Nachricht ist am { $time } bei uns eingegangen.
    Sie nennt das Aktenzeichen einer früheren Anordnung. Wir prüfen, ob sie dazu gehört oder eine neue Anordnung ist.
    Diese automatische Antwort bestätigt nur den Eingang.
plain-unchecked =
    Wir haben am { $time } eine Nachricht von Ihrer Adresse erhalten und ihr das Zeichen { $number } gegeben.
    Ihren Absender konnten wir nicht prüfen, weil eine DNS-Abfrage fehlschlug.
    Bitte antworten Sie auf diese E-Mail und teilen Sie uns mit, ob sie von Ihnen stammt.
plain-question-subject = Rückfrage zu Ihrer Anordnung
plain-question-opening = Wir haben eine Anordnung im Namen Ihrer Behörde erhalten und bitten Sie, Folgendes zu klären.
plain-question-closing = Bitte senden Sie uns eine berichtigte Anordnung, wenn Ihre Antwort sie ändert oder ergänzt. Dieses Schreiben ist keine Entscheidung über die Anordnung und sagt nicht, ob ein Konto oder Datensatz existiert.
plain-your-reference = Ihr Zeichen:
plain-our-case = Unser Zeichen:
plain-correction-subject = Unsere Antwort kann falsch sein
plain-correction-fault = Wir haben einen Fehler in den bei uns gespeicherten Daten festgestellt. Er kann unsere frühere Antwort auf Ihre Anordnung betreffen, die deshalb falsch oder unvollständig sein kann. Bitte stützen Sie sich nicht auf sie.
plain-correction-next = Dieses Schreiben besagt nicht, ob wir Daten speichern, die Ihre Anordnung betrifft.
plain-correction-invitation = Wenn Sie weiterhin eine Antwort benötigen, senden Sie uns die Anordnung bitte erneut. Wir prüfen sie dann neu.
plain-interim-subject = Aufnahme Ihrer Behörde in unser Register
plain-interim-wait = Wir haben eine Anordnung im Namen Ihrer Behörde erhalten. Wir können sie erst prüfen, wenn der Eintrag Ihrer Behörde in unserem Register wirksam ist. Zwei Personen müssen diesen Eintrag prüfen, und er wird einen Tag später wirksam. Dieses Schreiben ist keine Entscheidung über die Anordnung.
plain-interim-preserved = Wir haben von uns aus unser Verfahren eingeleitet, um etwaige Daten zu den in der Anordnung genannten Konten zu sichern. Das besagt nicht, ob solche Konten oder Daten bestehen. Dieses Schreiben bestätigt nicht, dass das Verfahren zu einer Sicherung geführt hat.
plain-interim-others = Bis dahin können wir nicht nach den in der Anordnung genannten Telefonnummern oder IP-Adressen suchen und daher die Daten ihrer Nutzer nicht sichern.
plain-interim-next = Sie brauchen die Anordnung nicht erneut zu senden. Falls sie nicht von Ihnen stammt, teilen Sie uns das bitte sofort mit.
