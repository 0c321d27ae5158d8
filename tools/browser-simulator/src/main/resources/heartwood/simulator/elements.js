// Elements that are made once and then only changed, so that focus and movement stay.
'use strict';

const SVG = 'http://www.w3.org/2000/svg';
const NARROW = matchMedia('(max-width: 640px)');

const byId = id => document.getElementById(id);

/** An SVG element with its attributes and children. */
function svg(name, attributes = {}, ...children) {
  const element = document.createElementNS(SVG, name);
  set(element, attributes);
  element.append(...children);
  return element;
}

/** An HTML element with its attributes and children. */
function html(name, attributes = {}, ...children) {
  const element = document.createElement(name);
  set(element, attributes);
  element.append(...children);
  return element;
}

/** Sets the attributes that differ. */
function set(element, attributes) {
  for (const [name, value] of Object.entries(attributes)) {
    if (element.getAttribute(name) !== String(value)) {
      element.setAttribute(name, value);
    }
  }
}

/** Sets a text if it differs: a screen reader announces each change. */
function say(element, text) {
  if (element.textContent !== text) {
    element.textContent = text;
  }
}

/** The class that gives an element the two colours of a term. */
const termClass = term => `t${term % 6}`;
