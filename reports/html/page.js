// Comforts only: the page says everything without them.
for (const box of navigator.clipboard ? document.querySelectorAll('.copy') : []) {
  const button = box.appendChild(document.createElement('button'));
  button.textContent = 'Copy';
  button.onclick = () => navigator.clipboard.writeText(box.firstChild.textContent).then(
    () => { button.textContent = 'Copied'; },
    () => getSelection().selectAllChildren(box.firstChild));
}

// A ruler through all rows of one time axis.
for (const chart of document.querySelectorAll('[data-seconds]')) {
  const ruler = chart.appendChild(document.createElement('div'));
  const label = ruler.appendChild(document.createElement('span'));
  ruler.className = 'ruler';
  ruler.hidden = true;
  chart.onpointerleave = () => { ruler.hidden = true; };
  chart.onpointermove = event => {
    const whole = chart.getBoundingClientRect();
    const plot = chart.querySelector('svg').getBoundingClientRect();
    const s = Math.floor((event.clientX - plot.left) / plot.width * chart.dataset.seconds);
    const two = n => String(Math.floor(n) % 60).padStart(2, '0');
    ruler.hidden = s < 0;
    ruler.style.left = `${event.clientX - whole.left}px`;
    label.style.top = `${event.clientY - whole.top - 24}px`;
    label.textContent = chart.dataset.seconds < 3600 ? `${Math.floor(s / 60)}:${two(s)}`
      : `${Math.floor(s / 3600)}:${two(s / 60)}:${two(s)}`;
  };
}

// A link unfolds its target. That moves what follows, so Back returns to the link, not to an offset.
const links = [...document.querySelectorAll('a[href^="#"]')];
const unfold = target => target?.closest('details')?.setAttribute('open', '');
links.forEach((link, number) => link.addEventListener('click', () => {
  history.replaceState({ link: number }, '');
  unfold(document.getElementById(link.getAttribute('href').slice(1)));
}));
addEventListener('popstate', ({ state }) => setTimeout(() => {
  unfold(links[state?.link]);
  links[state?.link]?.scrollIntoView({ block: 'center' });
}));
for (const event of ['load', 'hashchange']) {
  addEventListener(event, () => unfold(document.querySelector(':target')));
}

addEventListener('beforeprint', () => {
  for (const details of document.querySelectorAll('details')) details.open = true;
});
